"""`python -m tools.evaluation fit|evaluate|fit-grader`."""

import argparse
import sys
from pathlib import Path

from gaia_grpc.errors import GaiaError
from tools.evaluation.data import VARIABLE, answers_folder, data_folder

REPORT_FOLDER = "build/evaluation"
FAILED, NO_DATA = 1, 2


def main() -> int:
    """0: done, and every target met; 1: a target is missed, or the fit is no better; 2: no data."""
    parser = argparse.ArgumentParser(prog="tools.evaluation", description=__doc__)
    parser.add_argument("command", choices=("fit", "evaluate", "fit-grader"))
    parser.add_argument("--data", default="", help=f"folder of the logs; default {VARIABLE}")
    parser.add_argument("--report", default=REPORT_FOLDER, help="folder of the report")
    parser.add_argument(
        "--cluster", default="", help="fit: peers of the school's cluster; default GAIA_CLUSTER"
    )
    parser.add_argument(
        "--replace", action="store_true", help="fit, fit-grader: use the new weights"
    )
    parser.add_argument(
        "--no-cluster", action="store_true", help="evaluate: no replay through peers; never passes"
    )
    chosen = parser.parse_args()
    try:
        try:
            from tools.evaluation import grader, judge, school
        except ModuleNotFoundError as error:
            print(f"error: {error}; run `make evaluation-tools`", file=sys.stderr)
            return NO_DATA
        if chosen.command == "fit":
            return school.run(chosen.cluster, replace=chosen.replace)
        if chosen.command == "fit-grader":
            return grader.run(answers_folder(chosen.data), replace=chosen.replace)
        return judge.run(
            data_folder(chosen.data), Path(chosen.report), with_cluster=not chosen.no_cluster
        )
    except GaiaError as error:
        print(f"error: {error}", file=sys.stderr)
        return NO_DATA


if __name__ == "__main__":
    sys.exit(main())
