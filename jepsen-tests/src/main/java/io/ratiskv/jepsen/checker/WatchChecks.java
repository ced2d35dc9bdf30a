package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.ReceivedState;
import io.ratiskv.jepsen.history.WatchRequest;
import io.ratiskv.jepsen.history.WatchResult;
import io.ratiskv.jepsen.history.WatchSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Checks watchers against nine predicates ({@link WatchPredicate}) by comparing the events that they received with the
 * responses that writers received. One history contains the calls of all writers and watchers, and each watcher is a
 * process. Every put must have a unique value, and no other client may write to the range.
 *
 * <p>Relies on the revisions in write responses. A store that sent the same wrong revisions to writers and watchers
 * would pass; the register workloads detect that.
 */
public final class WatchChecks {
    private WatchChecks() {}

    /** One verdict for each predicate, in their order. */
    public static List<Verdict> verdicts(List<Call<WatchRequest, WatchResult>> calls) {
        WatchFindings findings = new WatchFindings();
        WatchReference truth = WatchReference.of(calls, findings);
        NavigableMap<Integer, Long> acknowledged = acknowledged(calls);
        long end = finalReads(calls, truth, findings);
        Map<Integer, List<Call<WatchRequest, WatchResult>>> watchers = new LinkedHashMap<>();
        for (Call<WatchRequest, WatchResult> call : calls) {
            if (call.input() instanceof WatchRequest.Open
                    || call.input() instanceof WatchRequest.Take
                    || call.input() instanceof WatchRequest.Close) {
                watchers.computeIfAbsent(call.process(), p -> new ArrayList<>()).add(call);
            }
        }
        watchers.values()
                .forEach(watcher -> WatcherWalk.check(
                        truth,
                        findings,
                        watcher,
                        place -> {
                            Map.Entry<Integer, Long> before = acknowledged.lowerEntry(place);
                            return before == null ? 0 : before.getValue();
                        },
                        end));
        return Arrays.stream(WatchPredicate.values()).map(findings::verdict).toList();
    }

    /** Returns the greatest revision acknowledged so far, by the position of the event that reported it. */
    private static NavigableMap<Integer, Long> acknowledged(List<Call<WatchRequest, WatchResult>> calls) {
        TreeMap<Integer, Long> acknowledged = new TreeMap<>();
        for (Call<WatchRequest, WatchResult> call : calls) {
            if (call.input() instanceof WatchRequest.Write && call.output() instanceof WatchResult.Written written) {
                acknowledged.put(call.endedAt(), written.revision());
            }
        }
        long greatest = 0;
        for (Map.Entry<Integer, Long> entry : acknowledged.entrySet()) {
            greatest = Math.max(greatest, entry.getValue());
            entry.setValue(greatest);
        }
        return acknowledged;
    }

    /** The state at the end must be what all writes led to; returns its revision. */
    private static long finalReads(
            List<Call<WatchRequest, WatchResult>> calls, WatchReference truth, WatchFindings findings) {
        long end = 0;
        for (Call<WatchRequest, WatchResult> call : calls) {
            if (call.input() instanceof WatchRequest.ReadAll range
                    && call.output() instanceof WatchResult.State state) {
                end = Math.max(end, state.revision());
                Map<String, ReceivedState> should =
                        truth.stateAt(WatchSpec.now(range.from(), range.to()), state.revision());
                Map<String, ReceivedState> is = new HashMap<>();
                state.entries().forEach(entry -> is.put(entry.key(), entry));
                findings.checked(WatchPredicate.FROM_NOWHERE, is.size());
                List<String> keys = new ArrayList<>(should.keySet());
                is.keySet().stream().filter(key -> !should.containsKey(key)).forEach(keys::add);
                for (String key : keys) {
                    if (!Objects.equals(should.get(key), is.get(key)) && !truth.isUnsure(key)) {
                        findings.add(
                                WatchPredicate.FROM_NOWHERE,
                                "the store holds " + is.get(key) + ", but its responses imply " + should.get(key),
                                call);
                    }
                }
            }
        }
        return end;
    }
}
