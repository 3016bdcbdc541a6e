"""`webkit_print.py URL SELECTOR FOLDER PAPER...`: prints a PDF per paper once SELECTOR matches.

WebKit's driver can't print. This runs in Debian's Python, which has the bindings.
"""

import sys

import gi

gi.require_versions({"Gtk": "3.0", "WebKit2": "4.1"})
from gi.repository import GLib, Gtk, WebKit2  # noqa: E402

WATCH = """const timer = setInterval(() => {
    if (document.readyState !== "complete" || !document.querySelector(%r)) return;
    clearInterval(timer);
    webkit.messageHandlers.ready.postMessage("");
}, 100);"""


def wait_for(source, signal, start):
    loop = GLib.MainLoop()
    source.connect(signal, lambda *_: GLib.idle_add(loop.quit))
    start()
    loop.run()


def print_to(view, paper, folder):
    settings, setup = Gtk.PrintSettings(), Gtk.PageSetup()
    settings.set_printer("Print to File")
    settings.set("output-file-format", "pdf")
    settings.set("output-uri", GLib.filename_to_uri(f"{folder}/{paper}.pdf"))
    setup.set_paper_size_and_default_margins(Gtk.PaperSize.new(paper))
    job = WebKit2.PrintOperation(web_view=view, print_settings=settings, page_setup=setup)
    job.connect("failed", lambda _, error: sys.exit(str(error)))
    wait_for(job, "finished", job.print_)


def main(url, selector, folder, *papers):
    view = WebKit2.WebView(is_ephemeral=True)
    window = Gtk.Window(default_width=1024, default_height=768, child=view)
    window.show_all()
    scripts = view.get_user_content_manager()
    scripts.register_script_message_handler("ready")
    where = WebKit2.UserContentInjectedFrames.TOP_FRAME, WebKit2.UserScriptInjectionTime.END
    scripts.add_script(WebKit2.UserScript(WATCH % selector, *where))
    wait_for(scripts, "script-message-received::ready", lambda: view.load_uri(url))
    for paper in papers:
        print_to(view, paper, folder)


if __name__ == "__main__":
    main(*sys.argv[1:])
