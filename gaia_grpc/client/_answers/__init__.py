"""AnswerService: a teacher's questions, and the students' written answers with their marks.

_questions.py   `client.questions`
_answers.py     `client.answers`: for apps, teachers and grading workers
_watch.py       the questions and answers of a classroom as they change
"""
