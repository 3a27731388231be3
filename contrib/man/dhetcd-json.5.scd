dhetcd-json(5)

# NAME

dhetcd-json - what dhetcd prints with --json=

# DESCRIPTION

With *--json=*, a verb that succeeds prints one JSON value to standard output. Error messages go to standard error. A
verb that fails without any of the values below prints an object with those messages as *error*, and with *next*. Standard
output stays empty after an invalid option.

*list*
	An array of the jobs, each with *job*, *nodes*, *state*, *text*, *position*, *queued_usec*, *ended_usec* and *host*, the
	address of the host whose job it is (null: this one).

*show*, *add*, *remove*, *replace*, *backup*, *watch*, *rollback*, *recover* _JOB_, *rescue*, *doctor --fix*, *install*, *grow*
	The result of *GetJob* in *org.dhetcd1*(5), at the end of the job except for *show*. The same holds for *rehearse*,
	*restore*, *abandon*, *prune-data*, *defrag* and *renew*. *show* adds the result of *GetChanges* as *changes* (null if the user may not see it).
	*watch* prints null if no job is running. *doctor --fix* prints the findings if there is nothing to fix. *recover --all*
	prints an array of such jobs.

*cancel*, and with *--no-block* *add*, *remove*, *replace*, *backup*, *rollback*, *recover* _JOB_, *rescue*, *doctor --fix*, *install*, *grow*
	An object with *job*.

*history*
	The result of *GetHistory* in *org.dhetcd1*(5).

*backup --list*
	An array of objects with *job*, *kind* (of that job), *usec*, *bytes*, *revision*, *sha256* and *path*; and *reason*,
	*keys* (or null), *state* (or null), *verified*, *damaged*, *ready* (its verification found nothing to mend),
	*held*, *fell_from*, *made_by*, *cluster_id*, *host* (where the path
	is) and *copies*. What is unknown is left out. See *dhetcd-backup*(1).

*cluster*
	What *Probe* of *org.dhetcd1*(5) returns below *cluster*.

*plan*, *check*
	The result of *Plan*, even if the job would be refused.

*doctor*
	An array of the findings; see *dhetcd-doctor*(1).

*schedule*
	What *ListSchedules* returns, each with *next_usec* (0: no date is left). With _NODE_: an object with *node*, *on*,
	*dates_usec*, *window_usec* (from the first date to *--until*; 0 without it) and *rehearsal* (the last one of these nodes, with *job*,
	*state* and *ended_usec*; or null), or, where the job would be refused, what *Plan* returns.

*unschedule*
	An object with *node*.

*report*
	An object with *job*, *lines*, *gaps*, *tolerance* and *changes*. *tolerance* is an array of periods with *from_usec*, *until_usec*,
	*voters* and *tolerance*: how many more voters could have failed, negative without a quorum. It counts the members that the job
	restarted or found dead, and no other fault.

*config*
	An array of objects with *section*, *key*, *value* and *source* (null: the default).

*trust* _HOST_, *trust --remove* _HOST_
	An object with *host*, *changed* (whether the file was changed) and the *keys* that are now trusted, each with *type* and
	*fingerprint*; for several hosts, an array of them. *trust --list* prints an array of objects with *host*, *type*, *fingerprint*, *is* and *file*.

*cnf show*, *cnf check*, *cnf add* and *cnf remove*
	An object with *path*, *nodes*, *host_key*, *generated* and *findings*; an array of the findings; an object with *path*, *changed*, *diff*
	and *backup*. A node has *n*, *name*, *host*, *route*, *etcd*, *roles*, *addresses*, and the reason in *unresolved* where it has none.

# NEXT COMMANDS

A job, a plan, a finding and an error have *next*: the commands that their message advises, in its order. The array is empty if
the message has none, as for a mistyped address. After a refused rollback, a job has the commands of that refusal.

*command*
	A line for root's shell. A word in capitals, such as NEW, has to be replaced. It lacks *--yes*.

*host*
	The address of the host to type it on; null for the host that answered.

*text*
	The words that go with it, often a condition: "If it is permanently lost".

The commands are often alternatives, and some give up data. They are taken from the message, which may quote file names, logs
and other hosts. Show them to a person; a program should run only those that it knows.

# SEE ALSO

*dhetcd*(1), *org.dhetcd1*(5)
