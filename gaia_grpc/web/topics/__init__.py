"""What a socket can subscribe to, a topic a file.

    alerts.py        events of alerts, each once and in order
    answers.py       questions and written answers, with their actions
    apps.py          the apps that have access
    arrivals.py      what apps sent to the doors of this process
    classroom.py     the students of one class
    seats.py         its seating plan
    classrooms.py    the classes, and whether they have a lesson now
    cluster.py       the peers, the queue, and hour.py: figures and events of the last hour
    failures.py      why tasks failed, and the requeue of one cause
    leads.py         the pause and pace of a set, as students get them
    lessons.py       the records of a class: one lesson, a term, and their export
    limits.py        limits and budgets of model work
    marks.py         reads a feed's sums again when marks change
    own_classes.py   typed names, and the classes that teachers make of them
    presence.py      who is in, at which question, or offline
    projector.py     the code and counts of answers, without any student
    sets.py          sets of questions and who has joined, with their actions
    copies.py        the copies of a set that mark differently
    set_tables.py    the questions and answers of a set as CSV
    results.py       the scores of a class in all its sets
    links.py         personal links for homework
    imports.py       reads the questions or names that a teacher brings
    sessions.py      AI sessions
    student.py       the visits to one student, in all classes
    task_lists.py    a page of the tasks that a filter finds
    tasks.py         one task, with task_course.py: its steps, waits and children; settings
    waiting.py       why no task of a type runs

All but `alerts` are feeds (see ../feeds.py), which sockets share.
"""
