"""The task queue.

    table.py             commands of claimed and existing tasks: extend, complete, fail, cancel, ...
    enqueue.py           adds tasks; planned.py holds each until all are checked
    ensuring.py          finds the flow of a key, which `ensure` keeps or replaces
    accounts.py          moves a task to the account that `ensure` has named
    claims.py            ClaimTasks: takes tasks at once, or waits
    assignment.py        which session gets which task
    pending_index.py     the order of pending tasks, with age.py (priority by age)
    lines.py             tasks with a fair key, of which only the first is in that order
    metering.py          books each attempt: to its task, its session's limit and its account
    waits.py             the order of waiting claims
    endings.py           after a claim: retry, COMPLETED, FAILED; deadlines
    policies.py          retries, delays and timeouts of each task type
    pauses.py            task types that are paused
    open_runs.py         the unfinished tasks of each schedule
    bulk.py              cancels, requeues and deletes tasks by a filter
    filters.py           the conditions that a list and a bulk action share
    students.py          finds the tasks that name a student; forgetting.py deletes them
    output.py            the output that an attempt writes and callers read
    stored_output.py     changes that output
    dependencies.py      tasks that wait for others; causes.py has their errors
    flows/               children, waits, signals, mailboxes, dialogs, rounds and holds
    waiting_results.py   results that wait at their worker until the queue has room
    encoding.py          tasks and results as bytes; views.py adds what queries ask for
    store.py             every move of a task between its states; counts.py counts them
    attempts.py          counts and resets the attempts of a task
    type_totals.py       the counters and times of each type, for monitoring
    lookup.py            finds tasks by id, number or key
    history.py           the events and the last error of each task
    record.py            one task; optional_fields.py for fields that few tasks have
    expiry.py            drops finished tasks after their time; retention.py has their order
    memory.py            drops them sooner, and refuses new tasks, at the bounds
    removable.py         which tasks are still needed, and the order in which the others go
    evictions.py         counts what went early; evicted_keys.py keeps its idempotency keys
    sections.py          the store in a snapshot; codec.py encodes each task
    queries.py           reads of tasks; explain.py says why a session does not get a task
    watch.py             messages of a watch; changed.py collects the changes of an entry
    number_runs.py       finds task numbers by state and type, for lists

Only store.py and its parts change a task, so that a snapshot can copy it first.
"""
