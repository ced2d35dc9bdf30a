package io.ratiskv.jepsen.checker;

import static io.ratiskv.jepsen.checker.WatchPredicate.ATOMIC;
import static io.ratiskv.jepsen.checker.WatchPredicate.BOOKMARKABLE;
import static io.ratiskv.jepsen.checker.WatchPredicate.FILTERED;
import static io.ratiskv.jepsen.checker.WatchPredicate.ORDERED;
import static io.ratiskv.jepsen.checker.WatchPredicate.RELIABLE;
import static io.ratiskv.jepsen.checker.WatchPredicate.RESUMABLE;
import static io.ratiskv.jepsen.checker.WatchPredicate.UNIQUE;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.ReceivedItem;
import io.ratiskv.jepsen.history.WatchRequest;
import io.ratiskv.jepsen.history.WatchResult;
import io.ratiskv.jepsen.history.WatchSpec;
import java.util.List;
import java.util.function.IntToLongFunction;

/**
 * Checks the order and completeness of everything that one watcher received, across all its connections.
 * {@link WatcherEvents} and {@link WatcherStates} check the contents of each item. Not thread-safe.
 */
final class WatcherWalk {
    private final WatchReference truth;
    private final WatchFindings findings;
    private final WatcherPosition watcher;
    private final WatcherEvents events;
    private final WatcherStates states;
    private long lastChanges;

    private WatcherWalk(WatchReference truth, WatchFindings findings, List<Call<WatchRequest, WatchResult>> calls) {
        this.truth = truth;
        this.findings = findings;
        this.watcher = new WatcherPosition(findings, calls.get(0).process());
        this.events = new WatcherEvents(truth, findings, watcher, calls);
        this.states = new WatcherStates(truth, findings, watcher);
    }

    /**
     * Checks one watcher.
     *
     * @param calls of its process, not empty
     * @param floorAt greatest revision that was acknowledged before the event of this place
     * @param end up to where every watch that is open at the end must have come; 0: not known
     */
    static void check(
            WatchReference truth,
            WatchFindings findings,
            List<Call<WatchRequest, WatchResult>> calls,
            IntToLongFunction floorAt,
            long end) {
        WatcherWalk walk = new WatcherWalk(truth, findings, calls);
        findings.watchers++;
        for (Call<WatchRequest, WatchResult> call : calls) {
            if (call.input() instanceof WatchRequest.Open open) {
                walk.open(call, open, floorAt.applyAsLong(call.invokedAt()));
            } else if (call.input() instanceof WatchRequest.Close) {
                walk.watcher.open = false;
            } else if (call.output() instanceof WatchResult.Delivered item) {
                walk.take(call, item);
            }
        }
        walk.finish(end);
    }

    private void open(Call<WatchRequest, WatchResult> call, WatchRequest.Open request, long acknowledged) {
        watcher.begin(call, request, acknowledged);
        states.forget();
        if (watcher.resumed) {
            findings.resumed++;
            findings.checked(RESUMABLE, 1);
        } else {
            events.forget();
            lastChanges = 0;
        }
    }

    private void take(Call<WatchRequest, WatchResult> call, WatchResult.Delivered answer) {
        ReceivedItem item = answer.item();
        findings.items++;
        boolean whole = true;
        switch (item.kind()) {
            case CHANGES -> {
                // Its position after a late item is not a second violation.
                whole = !watcher.isPlaced() || item.revision() > watcher.covered;
                changes(call, item);
            }
            case PROGRESS -> mark(call, item.revision());
            case SNAPSHOT, RESET -> {
                whole = item.last();
                states.take(call, item);
            }
            case END_COMPACTED -> {
                watcher.open = false;
                if (watcher.spec.resets()) {
                    watcher.report(FILTERED, "ended because of compaction, although a reset was requested", call);
                }
                return;
            }
            case END_FAILED -> {
                watcher.open = false;
                watcher.report(RELIABLE, "ended: " + item.reason(), call);
                return;
            }
        }
        if (whole) {
            findings.checked(BOOKMARKABLE, 1);
            if (answer.position() != watcher.covered) {
                watcher.report(
                        BOOKMARKABLE,
                        "reports position " + answer.position() + " after an item of " + watcher.covered,
                        call);
            }
        }
        watcher.fresh = false;
        watcher.last = call;
    }

    private void changes(Call<WatchRequest, WatchResult> call, ReceivedItem item) {
        long revision = item.revision();
        findings.checked(ORDERED, 1);
        findings.checked(ATOMIC, 1);
        if (watcher.spec.start() == WatchSpec.Start.SNAPSHOT && !watcher.isPlaced()) {
            watcher.report(ORDERED, "changes before the snapshot that was to come first", call);
        }
        boolean late = watcher.isPlaced() && revision <= watcher.covered;
        if (late) {
            tooLate(call, item);
        } else if (!watcher.isPlaced() && revision <= watcher.floor) {
            watcher.report(
                    FILTERED,
                    "sent revision " + revision + ", though " + watcher.floor + " was acknowledged before",
                    call);
        } else if (watcher.isPlaced()) {
            missing(watcher.covered, revision - 1, call);
        }
        events.take(call, item);
        if (!late) {
            wholeRevision(call, item);
            watcher.covered = revision;
        }
        lastChanges = Math.max(lastChanges, revision);
    }

    /** Everything up to this revision was reported to have been delivered before. */
    private void tooLate(Call<WatchRequest, WatchResult> call, ReceivedItem item) {
        if (watcher.isResuming()) {
            watcher.report(
                    RESUMABLE, "revision " + item.revision() + " after resuming from " + (watcher.covered + 1), call);
        } else if (events.repeats(item)) {
            // Reported event by event.
            findings.checked(UNIQUE, 0);
        } else if (item.revision() == lastChanges) {
            if (!watcher.spec.coalesced()) {
                watcher.report(ATOMIC, "more events of revision " + lastChanges + " in another item", call);
            }
        } else if (item.revision() < lastChanges) {
            watcher.report(ORDERED, "revision " + item.revision() + " after " + lastChanges, call);
        } else if (watcher.fresh) {
            watcher.report(FILTERED, "revision " + item.revision() + " of a watch from " + (watcher.covered + 1), call);
        } else {
            watcher.report(
                    BOOKMARKABLE, "revision " + item.revision() + " after everything up to " + watcher.covered, call);
        }
    }

    /** What should have come with the other events of this revision. */
    private void wholeRevision(Call<WatchRequest, WatchResult> call, ReceivedItem item) {
        truth.changesAt(item.revision()).forEach((key, version) -> {
            boolean here = item.events().stream().anyMatch(event -> event.key().equals(key));
            if (watcher.spec.wants(key, version.put()) && !here && !skipped(key, item.revision())) {
                watcher.report(
                        ATOMIC,
                        "no event of " + key + " among those of revision " + item.revision(),
                        version.write(),
                        call);
            }
        });
    }

    /** Events of whole revisions in between that were never delivered. */
    private void missing(long after, long upTo, Call<WatchRequest, WatchResult> call) {
        truth.between(after, upTo)
                .forEach((revision, made) -> made.forEach((key, version) -> {
                    findings.checked(RELIABLE, 1);
                    // One that comes too late is reported then.
                    if (watcher.spec.wants(key, version.put())
                            && !events.isEverDelivered(revision, key)
                            && !skipped(key, revision)) {
                        watcher.report(
                                watcher.isResuming() ? RESUMABLE : RELIABLE,
                                "never sent " + key + " at revision " + revision,
                                version.write(),
                                watcher.isResuming() ? watcher.opened : watcher.last,
                                call);
                    }
                }));
    }

    private boolean skipped(String key, long revision) {
        return watcher.spec.coalesced() && truth.changedAfter(key, revision);
    }

    private void mark(Call<WatchRequest, WatchResult> call, long revision) {
        findings.checked(ORDERED, 1);
        if (watcher.isPlaced() && revision < watcher.covered) {
            watcher.report(ORDERED, "a progress mark of " + revision + " after " + watcher.covered, watcher.last, call);
            return;
        }
        if (!watcher.isPlaced() && revision < watcher.floor) {
            watcher.report(
                    BOOKMARKABLE,
                    "a progress mark of " + revision + ", though " + watcher.floor + " was acknowledged before",
                    call);
        }
        if (watcher.isPlaced()) {
            missing(watcher.covered, revision, call);
        }
        watcher.covered = revision;
    }

    private void finish(long end) {
        if (watcher.open && end > 0) {
            findings.checked(RELIABLE, 1);
            if (watcher.covered < end) {
                watcher.report(
                        RELIABLE,
                        "reached revision " + watcher.covered + ", not to " + end,
                        watcher.last == null ? watcher.opened : watcher.last);
            }
        }
    }
}
