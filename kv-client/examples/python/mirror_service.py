"""Service B: copies every change of users/ to mirror/users/, once and in order. Several instances may run."""

import argparse
import logging

from gateway import Gateways, Problem

QUEUE = "data_sync_queue"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("gateways", nargs="+", metavar="URL")
    parser.add_argument("--timeout", type=float, default=30, help="seconds until a crashed instance's messages return")
    args = parser.parse_args()

    db = Gateways(args.gateways)
    # If a change becomes a dead letter, the later changes of that user wait for it.
    db.declare(QUEUE, holdGroups=True)
    while True:
        # A response has at most one message of each group, so no key is written twice, and it fits one commit.
        messages = db.receive(QUEUE, max=10, wait=20, timeout=args.timeout)
        if not messages:
            continue
        try:
            # The writes and the acknowledgements are one commit: both happen, or neither.
            db.commit(
                puts=[{"key": "mirror/" + message["group"], "value": message["body"]} for message in messages],
                settlements=[{"receipt": message["receipt"]} for message in messages],
            )
        except Problem as problem:
            if problem.kind != "delivery-gone":
                raise
            logging.warning("The messages timed out and will be delivered again; nothing was written")


if __name__ == "__main__":
    main()
