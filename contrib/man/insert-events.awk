# SPDX-License-Identifier: LGPL-2.1-or-later
# Prints the source of dhetcd-journal(7), with the events of the catalog in place of the line "; EVENTS".
# Usage: awk -f insert-events.awk dhetcd.catalog dhetcd-journal.7.scd
# The top of the catalog describes the comments that this script reads.

function fail(message) {
    print FILENAME ":" FNR ": " message | "cat >&2"
    failed = 1
    exit 1
}

# Sets settings, options and journal fields in bold, as the other pages do.
function markup(line,    words, count, i, result) {
    count = split(line, words, " ")
    for (i = 1; i <= count; i++) {
        sub(/^([A-Z][A-Za-z]+=|--[a-z-]+|DHETCD_[A-Z_]+)/, "*&*", words[i])
        result = result (i > 1 ? " " : "") words[i]
    }
    return result
}

FNR == NR && /^# Section: / { events = events "## " substr($0, 12) "\n\n" }
FNR == NR && /^# Event: / { name = $3 }
FNR == NR && /^# Priority: / { priority = substr($0, 13) }
FNR == NR && /^#/ { next }

FNR == NR && /^-- / {
    if (name == "" || priority == "")
        fail("the entry needs the comments \"# Event:\" and \"# Priority:\"")
    events = events "*" name "*\n\t" $2 "\n\n"
    part = "headers"
    next
}

FNR == NR && part == "headers" {
    if ($0 == "")
        part = "description"
    next
}

FNR == NR && part == "description" {
    if ($0 != "") {
        events = events "\t" markup($0) "\n"
        next
    }
    events = events "\tPriority: " priority ".\n\n"
    name = priority = part = ""
}

FNR == NR { next }

$0 == "; EVENTS" {
    printf "%s", events
    inserted = 1
    next
}

{ print }

END {
    if (!failed && (!inserted || events == ""))
        fail("no events were inserted")
}
