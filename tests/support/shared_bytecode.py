"""Lets several installations compile each source text only once.

`share_bytecode` copies this file to a folder, as `sitecustomize`. A Python with that folder in its
PYTHONPATH keeps there what it compiles. pip and imports still write their usual `.pyc` files.
"""

import _imp
import marshal
import os
import sys
from contextlib import suppress
from importlib.machinery import SourceFileLoader
from importlib.util import source_hash


def share_bytecode(folder):
    """Returns the folder for PYTHONPATH."""
    with open(__file__, "rb") as source:
        (folder / "sitecustomize.py").write_bytes(source.read())
    (folder / "compiled").mkdir()
    return folder


def compile_once(loader, data, path, *others, _optimize=-1):
    level = sys.flags.optimize if _optimize == -1 else _optimize
    text = data.encode() if isinstance(data, str) else data
    # The hash depends on the version of the byte code.
    kept = f"{os.path.dirname(__file__)}/compiled/{source_hash(text).hex()}-{level}"
    with suppress(FileNotFoundError), open(kept, "rb") as file:
        code = marshal.loads(file.read())
        _imp._fix_co_filename(code, os.fspath(path))  # as an import does for a moved file
        return code
    code = usual_compile(loader, data, path, *others, _optimize=_optimize)
    draft = f"{kept}.{os.urandom(8).hex()}"
    with suppress(PermissionError):  # the folder may belong to another user
        with open(draft, "wb") as file:
            file.write(marshal.dumps(code))
        os.replace(draft, kept)
    return code


if __name__ == "sitecustomize":
    usual_compile = SourceFileLoader.source_to_code
    SourceFileLoader.source_to_code = compile_once
