"""Graders of students' written answers. They reach the cluster through the SDK alone.

    handlers.py     the handlers of the tasks `gaia.grade` and `gaia.regrade`
    marks.py        a question, a marked answer, and a grader's mark

    embedded.py     the embedded grader; weights.json has its fitted weights
    text.py         what its models see of a text: stems, letters, negations and numbers
    exact.py        a text without loss, and when two are the same answer
    doubts.py       its rules: where it withholds a verdict

    model.py        a language model as a grader, its cost, and a trial of it
    prompt.py       what it is asked, and the check of its reply
    hints.py        which of its hints a student may see
    providers.py    the SDKs of Anthropic and OpenAI, and what their errors mean
    failures.py     whether a failure concerns one text or all calls, and what it costs

    corpus.py       reads answers that people have marked
    taught.py       reads those that teachers have marked in GAIA: from the cluster, or its CSV
    lessons.py      judges the embedded grader with them; figures with intervals

`gaia worker` runs a grader, and `gaia worker evaluate` judges one.

The life of a written answer:

1. `state/answers/table.py` stores the answer, and `state/answers/grading.py` adds a task that
   contains only its id.
2. The worker that claims the task reads the texts (`state/answers/queries.py`). Its report stores
   the proposal and completes the task in one entry.
3. The first mark that takes effect becomes a metric, and `state/alerts/wrong_answers.py` tracks
   consecutive wrong answers.
4. `services/answers/service.py` wakes the student's waiting call.
"""
