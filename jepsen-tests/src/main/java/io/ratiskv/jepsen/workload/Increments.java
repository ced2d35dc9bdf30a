package io.ratiskv.jepsen.workload;

import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.PutResult;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Resolution;
import io.ratiskv.client.WriteResult;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Checks the increments of one counter. If {@code n} increments are known to have been applied:
 *
 * <ul>
 *   <li>The counter is exactly {@code n}, so none was lost or applied twice.
 *   <li>The responses contain each position from 1 to n once, so a retry received the response of the first attempt.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class Increments {
    private final BitSet places = new BitSet();
    private final List<Unknown> unknowns = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private long acknowledged;
    private long placesUnknown;

    private record Unknown(KvClient client, Optional<RequestId> id, String why) {}

    /**
     * The totals.
     *
     * @param acknowledged the acknowledged increments
     * @param unknown the calls of unknown outcome
     * @param applied those of them that were resolved as applied
     * @param never those of them that were resolved as not applied
     * @param counter the final value
     * @param problems the violations; empty if every increment took effect exactly once
     */
    record Sum(long acknowledged, long unknown, long applied, long never, long counter, List<String> problems) {}

    /** Returns a put's position among the increments of its key, from its response. */
    static long place(PutResult result) {
        return result.previous().map(KeyValue::version).orElse(0L) + 1;
    }

    /** Records an acknowledged increment and its position. */
    synchronized void acknowledged(long place) {
        acknowledged++;
        take(place);
    }

    /** Ended unknown; {@link #sum} resolves it. */
    synchronized void unknown(KvClient client, KvException e) {
        unknowns.add(new Unknown(client, e.requestId(), RecordedWorkload.describe(e)));
    }

    /** Records any other violation. */
    synchronized void problem(String what) {
        problems.add(what);
    }

    synchronized long acknowledged() {
        return acknowledged;
    }

    private void take(long place) {
        int index = Math.toIntExact(place);
        if (places.get(index)) {
            problems.add("two increments got the position " + place);
        }
        places.set(index);
    }

    /**
     * Resolves the unknown outcomes and checks the counter.
     *
     * @param counter reads the counter; called after the last resolution
     */
    synchronized Sum sum(LongSupplier counter) {
        long applied = 0;
        long never = 0;
        for (Unknown unknown : unknowns) {
            Optional<Resolution> resolution = unknown.id().map(unknown.client()::resolve);
            Outcome outcome = resolution.map(Resolution::outcome).orElse(Outcome.UNKNOWN);
            if (outcome == Outcome.APPLIED) {
                applied++;
                Optional<WriteResult> answer = resolution.flatMap(Resolution::answer);
                // The response to a commit does not contain the position.
                if (answer.orElse(null) instanceof PutResult put) {
                    take(place(put));
                } else {
                    placesUnknown++;
                }
            } else if (outcome == Outcome.NOT_APPLIED) {
                never++;
            } else {
                problems.add("could not be resolved: " + unknown.why());
            }
        }
        long stands = counter.getAsLong();
        long known = acknowledged + applied;
        if (stands != known) {
            problems.add("the counter is " + stands + ", but " + known + " increments are known to be applied");
        }
        long answered = places.cardinality() + placesUnknown;
        if (places.length() > stands + 1 || answered != known) {
            problems.add(answered + " positions returned, the highest " + Math.max(0, places.length() - 1) + ", for "
                    + known + " increments");
        }
        return new Sum(acknowledged, unknowns.size(), applied, never, stands, List.copyOf(problems));
    }
}
