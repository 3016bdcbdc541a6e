"""The package that `npm pack` makes of js/, as the developer of an app uses it."""

import json
import shutil

import pytest

from gaia_grpc import __version__
from tests.support.node import node_modules, run_tool
from tests.support.pages import ROOT

APP = """
import { type App, connect } from "gaia-browser";

const app: App = connect({ url: "http://127.0.0.1:1", pass: async () => "" });
app.answer(false);
// @ts-expect-error: an answer is right or wrong
app.answer("no");
await app.close({ timeoutMs: 0 });
console.log(app.problem, app.counters.pending, app.counters.rejected);
"""
MANIFEST = json.loads((ROOT / "js" / "package.json").read_text(encoding="utf-8"))


def test_it_has_the_version_of_gaia_and_no_dependencies():
    assert MANIFEST["version"] == __version__.replace(".dev", "-dev.")
    assert [key for key in MANIFEST if "dependencies" in key.lower()] == ["devDependencies"]


@pytest.mark.slow
def test_it_has_types_and_loads_without_a_browser(tmp_path):
    modules = node_modules()
    source, app = tmp_path / "js", tmp_path / "app"
    shutil.copytree(ROOT / "js", source, ignore=shutil.ignore_patterns("node_modules", "dist"))
    shutil.copy(ROOT / "LICENSE", tmp_path)
    (source / "node_modules").symlink_to(modules)
    run_tool("npm", "pack", cwd=source)
    [packed] = source.glob("*.tgz")
    app.mkdir()
    (app / "package.json").write_text('{"type": "module"}')
    (app / "app.ts").write_text(APP)
    run_tool("npm", "install", "--offline", "--no-audit", packed, cwd=app)
    run_tool("tsc", "--strict", "--module", "nodenext", "app.ts", cwd=app)
    assert run_tool("node", "app.js", cwd=app) == "NO_PASS 1 1\n"
    installed = app / "node_modules" / "gaia-browser"
    served = ROOT / "gaia_grpc" / "web" / "sdk" / "gaia.js"
    assert (installed / "dist" / "gaia.js").read_bytes() == served.read_bytes()
    assert (installed / "dist" / "LICENSE").exists()
