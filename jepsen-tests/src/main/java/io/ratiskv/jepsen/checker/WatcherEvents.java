package io.ratiskv.jepsen.checker;

import static io.ratiskv.jepsen.checker.WatchPredicate.FILTERED;
import static io.ratiskv.jepsen.checker.WatchPredicate.FROM_NOWHERE;
import static io.ratiskv.jepsen.checker.WatchPredicate.ORDERED;
import static io.ratiskv.jepsen.checker.WatchPredicate.PREVIOUS;
import static io.ratiskv.jepsen.checker.WatchPredicate.UNIQUE;

import io.ratiskv.jepsen.checker.WatchReference.Version;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.ReceivedEvent;
import io.ratiskv.jepsen.history.ReceivedItem;
import io.ratiskv.jepsen.history.ReceivedState;
import io.ratiskv.jepsen.history.WatchRequest;
import io.ratiskv.jepsen.history.WatchResult;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks that each event of one watcher was requested, really happened, and is delivered once. Not thread-safe. */
final class WatcherEvents {
    /** A key at a revision. */
    private record Spot(long revision, String key) {}

    private final WatchReference truth;
    private final WatchFindings findings;
    private final WatcherPosition watcher;
    private final Set<Spot> everDelivered = new HashSet<>();
    private final Set<Spot> delivered = new HashSet<>();

    /** @param calls all of the watcher */
    WatcherEvents(
            WatchReference truth,
            WatchFindings findings,
            WatcherPosition watcher,
            List<Call<WatchRequest, WatchResult>> calls) {
        this.truth = truth;
        this.findings = findings;
        this.watcher = watcher;
        for (Call<WatchRequest, WatchResult> call : calls) {
            if (call.output() instanceof WatchResult.Delivered item) {
                item.item().events().forEach(event -> everDelivered.add(new Spot(event.revision(), event.key())));
            }
        }
    }

    /** Starts a new watch, which may deliver earlier events again. */
    void forget() {
        delivered.clear();
    }

    /** Whether the watcher receives it at any time, before or after. */
    boolean isEverDelivered(long revision, String key) {
        return everDelivered.contains(new Spot(revision, key));
    }

    /** Whether one of the events was delivered before. */
    boolean repeats(ReceivedItem item) {
        return item.events().stream().anyMatch(e -> delivered.contains(new Spot(e.revision(), e.key())));
    }

    /** Checks the events of one item. */
    void take(Call<WatchRequest, WatchResult> call, ReceivedItem item) {
        Map<String, Version> made = truth.changesAt(item.revision());
        int place = -1;
        for (ReceivedEvent event : item.events()) {
            findings.events++;
            findings.checked(UNIQUE, 1);
            findings.checked(FILTERED, 1);
            findings.checked(FROM_NOWHERE, 1);
            if (event.revision() != item.revision()) {
                watcher.report(ORDERED, "an event of another revision than its item's", call);
            }
            if (!delivered.add(new Spot(event.revision(), event.key())) && !watcher.isResuming()) {
                watcher.report(UNIQUE, event + " was delivered before", call);
            }
            if (!watcher.spec.wants(event.key(), event.put())) {
                watcher.report(FILTERED, event + " was not requested", call);
            }
            Version version = made.get(event.key());
            nowhere(call, event, version);
            if (version != null && version.place() >= 0) {
                if (version.place() < place) {
                    watcher.report(ORDERED, "the events of a revision are out of order", version.write(), call);
                }
                place = version.place();
            }
            previous(call, event);
            if (event.put()) {
                watcher.existing.add(event.key());
            } else {
                watcher.existing.remove(event.key());
            }
        }
    }

    private void nowhere(Call<WatchRequest, WatchResult> call, ReceivedEvent event, @Nullable Version version) {
        if (version != null && version.write().invokedAt() > call.endedAt()) {
            watcher.report(FROM_NOWHERE, event + " was delivered before it was written", call, version.write());
        } else if (version != null && version.put() == event.put()) {
            if (event.put() && !event.state().equals(version.state())) {
                watcher.report(FROM_NOWHERE, event + " was written as " + version.state(), version.write(), call);
            }
        } else if (!event.put()) {
            watcher.report(
                    FROM_NOWHERE,
                    event + ", which no call deleted at that revision",
                    version == null ? null : version.write(),
                    call);
        } else {
            Call<WatchRequest, WatchResult> writer =
                    truth.writerOf(event.state().value());
            if (writer == null) {
                watcher.report(FROM_NOWHERE, event + ", which was never written", call);
            } else if (truth.never(writer)) {
                watcher.report(FROM_NOWHERE, event + " of a write that was reported as not applied", writer, call);
            } else {
                watcher.report(FROM_NOWHERE, event + " of a write of another revision", writer, call);
            }
        }
    }

    private void previous(Call<WatchRequest, WatchResult> call, ReceivedEvent event) {
        ReceivedState was = event.previous();
        if (!watcher.spec.previous()) {
            if (was != null) {
                watcher.report(FILTERED, event + ": the state before was not requested", call);
            }
            return;
        }
        if (truth.isUnsure(event.key())) {
            return;
        }
        findings.checked(PREVIOUS, 1);
        ReceivedState before = truth.before(event.key(), event.revision());
        boolean mayBeGone = was == null && event.revision() <= truth.compacted() + 1;
        if (!Objects.equals(was, before) && !mayBeGone) {
            watcher.report(PREVIOUS, event + ", before it was " + (before == null ? "nothing" : before), call);
        }
    }
}
