"""Service A: applies a file of changes to users/, and announces each one in the same commit."""

import argparse
import time

from gateway import Gateways, Problem

QUEUE = "data_sync_queue"
# The number of lines that have been applied. A restarted service continues from there.
POSITION = "user_service/position"


def apply(db, lines, pause):
    stored = db.get(POSITION) or {"value": "0", "revision": "0"}
    revision = stored["revision"]
    for number in range(int(stored["value"]), len(lines)):
        user, name = lines[number].split(maxsplit=1)
        key = f"users/{user}"
        revision = db.commit(
            compares=[{"key": POSITION, "revision": revision}],
            puts=[{"key": key, "value": name}, {"key": POSITION, "value": str(number + 1)}],
            # The group keeps the changes of one user in order.
            sends=[{"queue": QUEUE, "group": key, "body": name}],
        )["revision"]
        time.sleep(pause)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("changes", type=argparse.FileType(encoding="utf-8"), help="lines such as '7 Ann'")
    parser.add_argument("gateways", nargs="+", metavar="URL")
    parser.add_argument("--pause", type=float, default=0, help="seconds between two changes")
    args = parser.parse_args()

    db = Gateways(args.gateways)
    # If a change becomes a dead letter, the later changes of that user wait for it.
    db.declare(QUEUE, holdGroups=True)
    lines = [line.strip() for line in args.changes if line.strip()]
    while True:
        try:
            return apply(db, lines, args.pause)
        except Problem as problem:
            # Another instance, or the last commit of one that crashed, has moved the position: read it again.
            if problem.kind != "comparison-failed":
                raise


if __name__ == "__main__":
    main()
