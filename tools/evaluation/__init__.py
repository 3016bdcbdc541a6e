"""Judges the detector, and fits its weights to a school: `make evaluate`, `make fit`.

    __main__.py         the commands `fit`, `evaluate` and `fit-grader`
    data.py             finds and reads the research logs
    logs.py             turns the logs into metrics, by app and student
    points.py           looks at each student every 20 s: confidence, label and outcome
    fitting.py          fits the weights of the model
    school.py           `make fit`: a school's own weights, from the history of its cluster
    judge.py            `make evaluate`: runs the tests below, compares with targets
    wheel_spinning.py   T1: who will not master a skill
    live_window.py      T2 and T3: the live window, and the alerts in it
    replayed.py         T2: the same logs through a running cluster
    typing_honesty.py   T4: typing alone says nothing
    recorded_classes.py T6: the same logs as classes, through the state machine
    senders.py          T6: sends them as metrics, or as answers to sets
    teacher_list.py     T6: scores the list and the pushes, beside a simple rule
    list_report.py      T6: its tables and targets
    scores.py           scores of predictors, with intervals
    report.py           tables and plots of the report
    grader.py           `make fit-grader`: the weights of the embedded grader

Needs the group `evaluate` (numpy, scipy, scikit-learn, matplotlib); `make evaluate` also needs data
that is never shipped. `gaia_grpc.state` computes inputs, confidences and severities, as on the
peers.
"""
