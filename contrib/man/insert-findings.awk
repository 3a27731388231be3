# SPDX-License-Identifier: LGPL-2.1-or-later
# Prints the source of dhetcd-doctor(1), with the table of checks in place of the line "; FINDINGS".
# Usage: awk -f insert-findings.awk table.c dhetcd-doctor.1.scd

BEGIN { PREFLIGHT = 1; DOCTOR = 9 }

# The first line of a row has the ID, the severity and one effect for each occasion.
FNR == NR && /^ *\{ "[a-z-]+", / {
    split($0, quoted, "\"")
    id = quoted[2]
    severity = quoted[4]
    match($0, /\{( [_WNR],?)+ \}/)
    split(substr($0, RSTART + 2, RLENGTH - 4), effect, ", ")

    if (!(id in entry))
        order[++count] = id
    entry[id] = entry[id] ""
    if (effect[DOCTOR] == "W")
        in_doctor[id] = 1
    if (effect[PREFLIGHT] == "R")
        refuses[id] = 1
    has_text = 1
    next
}

# The second line starts with the meaning, which several rows may share.
FNR == NR && has_text {
    has_text = 0
    match($0, /".*",/)
    text = substr($0, RSTART + 1, RLENGTH - 3)
    gsub(/\\"/, "\"", text)
    line = "\t" text " (" severity ").\n"
    if (!index(entry[id], line))
        entry[id] = entry[id] line
}

FNR == NR { next }

$0 == "; FINDINGS" {
    for (i = 1; i <= count; i++) {
        id = order[i]
        printf "*%s*\n%s", id, entry[id]
        if (!(id in in_doctor))
            print "\tOnly jobs report this."
        if (id in refuses)
            print "\tCan refuse an addition."
        print ""
    }
    inserted = count
    next
}

{ print }

END {
    if (!inserted) {
        print "no findings were inserted" | "cat >&2"
        exit 1
    }
}
