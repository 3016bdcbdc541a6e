"""Finds students who struggle: named patterns, and a model that estimates a probability.

    channels.py         which metric types count as evidence, and for which channel
    error_patterns.py   `repeated_errors` and `excessive_errors`
    patterns.py         all named patterns; their thresholds from the settings
    app_model.py        the model: the probability of struggle in the next 5 minutes
    answers.py          its inputs, read from a student's window
    app_rate.py         how often the students of an app struggle; the model starts from that
    severity.py         turns the model's probabilities over time into a severity
    failing.py          weighs wrong answers against right ones: who is failing
    explanation.py      the evidence and text of an alert
    struggle_model.py   the model below feature level 12; `app_model.py` uses parts of it
    features.py         its inputs
    prior_model.py      the first version's model; the logistic function
    text.py             the evidence and text of an alert in the first version

`alerts/episodes.py` gives a window and the times of its new metrics to `patterns.py`.
`alerts/model.py` gives the window to the model, and the result to `severity.py`.
Coefficients are in `models/`.

This folder only proposes severities. A pattern's severity comes from `error_patterns.py` or
`patterns.py`, the model's from `severity.py`. `alerts/episodes.py` decides the alert's severity.

The first version's files serve clusters below feature level 3. Their results must never change.
"""
