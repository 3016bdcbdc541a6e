"""AnswerService: a teacher's questions, and the students' written answers with their marks.

_questions.py   `client.questions`
_answers.py     `client.answers`: for apps, teachers and grading workers
_sets.py        `client.sets`
_joining.py     JoinService: `client.joining` and `client.own_classes`
_watch.py       the questions and answers of a classroom as they change
"""
