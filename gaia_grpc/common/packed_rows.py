"""Packs the rows of a school's export, so that one student's can be read and deleted alone.

A text that only one student's rows have stays with them. So none is left after her deletion.
"""

from collections.abc import Iterator, Mapping, Sequence

from gaia.classroom.v1.classroom_pb2 import KeptExport, PackedRows

type Cells = tuple[int, Sequence[str]]
"""A row: the index of its file, and its cells."""


def pack(export: KeptExport, rows: Mapping[str, Sequence[Cells]]) -> None:
    """Adds the rows of each student to an export, and under "" those of no student."""
    owners = {"": ""}
    for person_id, own in rows.items():
        for text in {text for _, cells in own for text in cells}:
            owners[text] = "" if text in owners else person_id
    export.texts.extend(sorted(text for text, owner in owners.items() if not owner))
    shared = {text: 2 * place for place, text in enumerate(export.texts)}
    for person_id in sorted(rows):
        numbers, private = [], {person_id: 1}
        for file, cells in sorted(rows[person_id]):
            numbers.append(file)
            for text in cells:
                known = shared.get(text)
                numbers.append(
                    private.setdefault(text, 2 * len(private) + 1) if known is None else known
                )
        export.rows.add(person_id=person_id, texts=[*private][1:], cells=numbers)


def unpack(export: KeptExport, rows: PackedRows) -> Iterator[Cells]:
    """Yields some rows of an export. Raises `IndexError` if `pack` has not written them."""
    numbers, texts = list(rows.cells), (export.texts, [rows.person_id, *rows.texts])
    place = 0
    while place < len(numbers):
        file = numbers[place]
        own = range(place + 1, place + 1 + len(export.files[file].columns))
        yield file, [texts[numbers[at] % 2][numbers[at] // 2] for at in own]
        place = own.stop
