"""Alerts about students and about the cluster: opened, changed, pushed and stored here.

    table.py             the commands of teachers; the entry for metrics and time
    episodes.py          decides which alerts students have, and how severe each is
    listing.py           decides who is listed, by right and wrong answers together
    episode_alerts.py    opens, changes, moves and ends these alerts
    model.py             asks the detector's model, and keeps its severity for each student
    app_rates.py         how often the students of each app struggle, for the model
    episode_store.py     episodes: one student in trouble in one app, with one alert each
    notification.py      assigns teachers, pushes, mutes, escalates
    student_limits.py    the mute and the limit of pushes that a student's alerts share
    peak.py              an alert at its worst, which an ended alert shows
    push_budget.py       limits the pushes to each teacher
    help_requests.py     students who asked for help
    wrong_answers.py     students whose written answers were wrong several times in a row
    interventions.py     teachers' actions, with the student's figures before and after
    operational.py       alerts about sessions, tasks and peers; their severity is fixed there
    store.py             all alerts; every change goes through it
    retention.py         drops events, ended alerts and interventions by their age
    record.py            one alert as it is stored
    log.py               the events of all alerts, in one order
    queries.py           pages of alerts and events
    timeline_timers.py   timers on log time, or on the clock of a replay

`metrics/table.py` gives each changed window to `table.py`, and `episodes.py` checks it for
patterns. `detector/` proposes a severity for the patterns and one for the model. `episodes.py`
takes the higher one, and adds a level if two groups of patterns hold at once. `listing.py`
keeps a failing student at MEDIUM or above, and a fluent one at LOW. `notification.py`
then decides on a push, and `store.py` writes the alert and its event. On each peer,
`services/alert_feed.py` sends new events to the subscribers.
"""
