"""The manual of a release, which decides what programs may rely on."""

import re
import tarfile
from dataclasses import dataclass
from functools import cached_property

from tests.compat.releases import HERE

PYTHON_REFERENCE = "docs/reference/python.md"


@dataclass(frozen=True)
class Manual:
    pages: dict[str, str]
    """The text of each page and example, by its path."""

    @classmethod
    def of(cls, release):
        with tarfile.open(HERE / release / "manual.tar.xz") as archive:
            return cls({each.name: archive.extractfile(each).read().decode() for each in archive})

    @cached_property
    def _text(self):
        return "\n".join(self.pages.values())

    @cached_property
    def _words(self):
        return {*re.findall(r"\w+", self._text), *re.findall(r"-[\w-]+", self._text)}

    def shows(self, word):
        """Returns whether a page has this name of Python, or this option."""
        return word in self._words

    def shows_command(self, command):
        """A page about `gaia tasks` may write `list` for `gaia tasks list`."""
        *group, verb = command.split()
        return any(
            re.search(rf"{command}(?![\w-])", text)
            or (group and " ".join(group) in text and re.search(rf"[`|] ?{verb}(?![\w-])", text))
            for text in self.pages.values()
        )

    def python_names(self):
        """Returns the path of each name that the reference lists, or that an example imports."""
        paths = set()
        for section in self.pages[PYTHON_REFERENCE].split("\n## ")[1:]:
            module = section.partition("\n")[0]
            paths |= {f"{module}.{name}" for name in re.findall(r"(?m)^### (\w+)$", section)}
        imports = r"from (gaia_grpc[\w.]*) import (\([^)]*|\w+(?:, \w+)*)"
        for module, names in re.findall(imports, self._text):
            paths |= {f"{module}.{name}" for name in re.findall(r"\w+", names)}
        return paths
