package io.ratiskv.jepsen.checker;

import static io.ratiskv.jepsen.checker.WatchPredicate.FILTERED;
import static io.ratiskv.jepsen.checker.WatchPredicate.FROM_NOWHERE;
import static io.ratiskv.jepsen.checker.WatchPredicate.ORDERED;
import static io.ratiskv.jepsen.checker.WatchPredicate.RELIABLE;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.ReceivedItem;
import io.ratiskv.jepsen.history.ReceivedState;
import io.ratiskv.jepsen.history.WatchRequest;
import io.ratiskv.jepsen.history.WatchResult;
import io.ratiskv.jepsen.history.WatchSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks the snapshots and resets that one watcher received, part by part: each must have been due and must match the
 * state of the store. Not thread-safe.
 */
final class WatcherStates {
    private final WatchReference truth;
    private final WatchFindings findings;
    private final WatcherPosition watcher;
    private final TreeMap<String, ReceivedState> parts = new TreeMap<>();
    private long partsRevision = WatcherPosition.UNKNOWN;

    WatcherStates(WatchReference truth, WatchFindings findings, WatcherPosition watcher) {
        this.truth = truth;
        this.findings = findings;
        this.watcher = watcher;
    }

    /** Starts a new watch. A partly delivered state receives no further parts. */
    void forget() {
        parts.clear();
        partsRevision = WatcherPosition.UNKNOWN;
    }

    /** A part of a state; with the last one the state is compared. */
    void take(Call<WatchRequest, WatchResult> call, ReceivedItem item) {
        boolean reset = item.kind() == ReceivedItem.Kind.RESET;
        if (partsRevision == WatcherPosition.UNKNOWN) {
            begin(call, item, reset);
        } else if (partsRevision != item.revision()) {
            restart(call, item, reset);
        }
        item.entries().forEach(entry -> add(call, entry));
        if (item.last()) {
            end(call, item, reset);
        }
    }

    /**
     * Handles a connection that broke between two parts while the state changed. The earlier parts are void, but were
     * delivered.
     */
    private void restart(Call<WatchRequest, WatchResult> call, ReceivedItem item, boolean reset) {
        if (item.revision() < partsRevision) {
            watcher.report(
                    ORDERED,
                    "a state at " + item.revision() + " after a part of one at " + partsRevision,
                    watcher.last,
                    call);
        }
        watcher.existing.addAll(parts.keySet());
        parts.clear();
        begin(call, item, reset);
    }

    private void begin(Call<WatchRequest, WatchResult> call, ReceivedItem item, boolean reset) {
        partsRevision = item.revision();
        if (reset) {
            if (!watcher.spec.resets()) {
                watcher.report(FILTERED, "a reset was not requested", call);
            }
            if (watcher.isPlaced() && item.revision() <= watcher.covered) {
                watcher.report(
                        ORDERED, "reset to " + item.revision() + " after " + watcher.covered, watcher.last, call);
            }
            if (watcher.isPlaced() && item.compactRevision() <= watcher.covered) {
                watcher.report(
                        RELIABLE,
                        "reset, though what comes after " + watcher.covered + " is not compacted ("
                                + item.compactRevision() + ")",
                        watcher.last,
                        call);
            }
            if (item.compactRevision() > item.revision()) {
                watcher.report(ORDERED, "reset to a revision that is compacted", call);
            }
        } else if (watcher.spec.start() != WatchSpec.Start.SNAPSHOT) {
            watcher.report(FILTERED, "a snapshot was not requested", call);
        } else if (watcher.isPlaced()) {
            watcher.report(ORDERED, "a second snapshot", call);
        } else if (item.revision() < watcher.floor) {
            watcher.report(
                    RELIABLE,
                    "a snapshot of " + item.revision() + ", though " + watcher.floor + " was acknowledged before",
                    call);
        }
    }

    private void add(Call<WatchRequest, WatchResult> call, ReceivedState entry) {
        findings.checked(FILTERED, 1);
        if (!parts.isEmpty() && parts.lastKey().compareTo(entry.key()) >= 0) {
            watcher.report(ORDERED, "keys of a state are not ascending at " + entry.key(), call);
        }
        if (!watcher.spec.covers(entry.key())) {
            watcher.report(FILTERED, entry + " is not in the range", call);
        }
        parts.put(entry.key(), entry);
    }

    private void end(Call<WatchRequest, WatchResult> call, ReceivedItem item, boolean reset) {
        compare(call, item.revision());
        if (reset) {
            removed(call, item);
            findings.resets++;
        } else {
            findings.snapshots++;
        }
        watcher.existing.clear();
        watcher.existing.addAll(parts.keySet());
        watcher.covered = item.revision();
        forget();
    }

    private void compare(Call<WatchRequest, WatchResult> call, long revision) {
        Map<String, ReceivedState> should = truth.stateAt(watcher.spec, revision);
        findings.checked(RELIABLE, should.size());
        findings.checked(FROM_NOWHERE, parts.size());
        should.forEach((key, state) -> {
            ReceivedState is = parts.get(key);
            if (is == null && !truth.isUnsure(key)) {
                watcher.report(RELIABLE, state + " is missing in the state at " + revision, call);
            } else if (is != null && !is.equals(state) && !truth.isUnsure(key)) {
                watcher.report(
                        is.modRevision() < state.modRevision() ? RELIABLE : FROM_NOWHERE,
                        "the state at " + revision + " has " + is + " instead of " + state,
                        call);
            }
        });
        parts.forEach((key, is) -> {
            if (!should.containsKey(key) && !truth.isUnsure(key)) {
                watcher.report(FROM_NOWHERE, "the state at " + revision + " has " + is + ", which was not there", call);
            }
        });
    }

    private void removed(Call<WatchRequest, WatchResult> call, ReceivedItem item) {
        if (!item.removedKnown()) {
            return;
        }
        List<String> should = new ArrayList<>(watcher.existing);
        should.removeAll(parts.keySet());
        for (String key : should) {
            if (!item.removed().contains(key)) {
                watcher.report(
                        RELIABLE,
                        "a reset does not report " + key + " as deleted, which had been delivered as existing",
                        call);
            }
        }
        for (String key : item.removed()) {
            if (!should.contains(key)) {
                watcher.report(
                        FROM_NOWHERE,
                        "a reset reports " + key + " as deleted, which had not been delivered as existing",
                        call);
            }
        }
    }
}
