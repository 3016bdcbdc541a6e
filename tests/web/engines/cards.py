"""`cards FOLDER`: prints the cards of a class in WebKit, and reads each page."""

import re
import subprocess
import sys
from itertools import product
from pathlib import Path

from gaia_grpc.client import connect_blocking
from gaia_grpc.testing import Cluster, WebProcess
from tests.support.patience import PATIENCE_S
from tests.support.quick_run import few
from tests.web.engines.desktop import desktop
from tests.web.sets.ice import SETTINGS

NAMES = [
    start + end
    for start in ("Mar", "Car", "Jul", "Luc", "Paul", "Ros", "Sab")
    for end in ("ina", "etta", "iano", "ius")
]
PAPERS = few(["iso_a4", "na_letter"], 1)
PIXELS_PER_POINT = 2
SCANNER = ["zbarimg", "-q", "--nodbus", "-Sdisable", "-Sqrcode.enable"]
WORD = r'xMin="(.*?)" yMin="(.*?)" xMax="(.*?)" yMax="(.*?)">(.*?)<'


def output(*command, **options):
    return subprocess.check_output(command, text=True, timeout=3 * PATIENCE_S, **options)


def print_in_webkit(link, selector, folder):
    script = Path(__file__).with_name("webkit_print.py")
    with desktop("webkit", folder) as variables:
        output("/usr/bin/python3", "-I", script, link, selector, folder, *PAPERS, env=variables)


def readable_names(image, words):
    """A covered name is still text in the PDF, but its place is blank or as dark as a QR code."""
    _, size, _, pixels = image.read_bytes().split(b"\n", 3)
    width = int(size.split()[0])
    for *box, word in re.findall(WORD, words):
        left, top, right, bottom = (round(PIXELS_PER_POINT * float(each)) for each in box)
        area = b"".join(
            pixels[y * width + left : y * width + right] for y in range(max(top, 0), bottom)
        )
        if word in NAMES and area and 0.1 < 1 - sum(area) / len(area) / 255 < 0.42:
            yield word


def scan(pdf, page, expected):
    """zbar can miss one among many codes, so this scans each column, at several resolutions."""
    codes, image = set(), pdf.with_name("scanned.pgm")
    for dpi, column in product((144, 200, 170, 250, 300, 350), (0, 1)):
        width = 4 * dpi
        options = f"-gray -singlefile -f {page} -r {dpi} -x {column * width} -W {width}".split()
        output("pdftoppm", *options, pdf, image.with_suffix(""))
        found = subprocess.run([*SCANNER, image], stdout=subprocess.PIPE, check=False)
        codes.update(found.stdout.split())
        if len(codes) >= expected:
            break
    return codes


def check_cards(pdf):
    output("pdftoppm", "-gray", "-r", str(72 * PIXELS_PER_POINT), pdf, pdf.with_suffix(""))
    images = sorted(pdf.parent.glob(f"{pdf.stem}-*.pgm"))
    pages = output("pdftotext", "-bbox", pdf, "-").split("<page ")[1:]
    printed = []
    for page, (image, words) in enumerate(zip(images, pages, strict=True), start=1):
        names = list(readable_names(image, words))
        codes = scan(pdf, page, len(names))
        assert len(codes) == len(names), f"{image} has {len(codes)} codes for {names}"
        printed += names
    assert sorted(printed) == sorted(NAMES), printed


def main(folder):
    with Cluster(1) as cluster, connect_blocking(cluster.addresses, timeout=PATIENCE_S) as client:
        client.cluster.update_settings(SETTINGS)
        classroom_id = client.own_classes.create("7a", NAMES, teacher_id="teacher")
        with WebProcess(cluster.addresses) as web:
            link = f"{web.origin}/links/{classroom_id}#{web.tokens.teacher}"
            print_in_webkit(link, ".cards li", folder)
    for paper in PAPERS:
        check_cards(folder / f"{paper}.pdf")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
