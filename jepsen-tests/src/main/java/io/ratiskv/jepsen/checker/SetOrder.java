package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Recorded;
import io.ratiskv.jepsen.history.SetRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the reads and adds of a grow-only set fit into one order, after {@link SetCheck} has checked each
 * element.
 *
 * <p>The reads determine that order: a smaller set precedes a larger one, which must contain it, and the additional
 * elements were added in between. Every add therefore has a <em>stage</em>, the smallest set that contains its element;
 * adds that no read found form the last stage. An order exists if and only if no add completed before an add of an
 * earlier stage started.
 */
final class SetOrder {
    private final Map<Long, Call<SetRequest, List<Long>>> adds;
    private final Map<Long, Integer> stages = new HashMap<>();
    /** One read of each stage. */
    private final List<Call<SetRequest, List<Long>>> reads = new ArrayList<>();

    private SetOrder(Map<Long, Call<SetRequest, List<Long>>> adds) {
        this.adds = adds;
    }

    /**
     * Returns the reason why no order exists, or null if one does.
     *
     * @param adds the adds by element, including failed ones and those of unknown outcome
     * @param reads the successful reads; each element in them was added and occurs once
     */
    static @Nullable Violation violation(
            Map<Long, Call<SetRequest, List<Long>>> adds, List<Call<SetRequest, List<Long>>> reads) {
        SetOrder order = new SetOrder(adds);
        Violation fork = order.findStages(reads);
        return fork != null ? fork : order.addTooLate();
    }

    private @Nullable Violation findStages(List<Call<SetRequest, List<Long>>> all) {
        List<Call<SetRequest, List<Long>>> bySize = new ArrayList<>(all);
        bySize.sort(Comparator.comparingInt(read -> Responses.of(read).size()));
        for (Call<SetRequest, List<Long>> read : bySize) {
            List<Long> found = Responses.of(read);
            List<Long> more = found.stream().filter(e -> !stages.containsKey(e)).toList();
            if (found.size() - more.size() < stages.size()) {
                return fork(reads.get(reads.size() - 1), read, more.get(0));
            }
            if (!more.isEmpty()) {
                more.forEach(element -> stages.put(element, reads.size()));
                reads.add(read);
            }
        }
        return null;
    }

    private Violation fork(Call<SetRequest, List<Long>> smaller, Call<SetRequest, List<Long>> larger, long onlyThere) {
        Set<Long> there = new HashSet<>(Responses.of(larger));
        long onlyHere = Responses.of(smaller).stream()
                .filter(element -> !there.contains(element))
                .findFirst()
                .orElseThrow();
        return new Violation(
                "long fork: a read found " + onlyHere + " and not " + onlyThere + ", another one " + onlyThere
                        + " and not " + onlyHere,
                List.of(smaller, larger));
    }

    private @Nullable Violation addTooLate() {
        List<Long> latestStageFirst = new ArrayList<>(adds.keySet());
        latestStageFirst.sort(Comparator.comparingInt(this::stage).reversed());
        // The add that completed first among all stages after the current one.
        @Nullable Long first = null;
        @Nullable Long firstOfStage = null;
        int stage = Integer.MAX_VALUE;
        for (Long element : latestStageFirst) {
            if (stage(element) < stage) {
                stage = stage(element);
                first = firstOfStage;
            }
            if (first != null && end(first) < add(element).invokedAt()) {
                return new Violation(
                        "torn: a read found " + element + " and not " + first + ", whose add had ended before that of "
                                + element + " began",
                        List.of(add(first), add(element), reads.get(stage)));
            }
            firstOfStage = firstOfStage == null || end(element) < end(firstOfStage) ? element : firstOfStage;
        }
        return null;
    }

    private int stage(Long element) {
        return stages.getOrDefault(element, reads.size());
    }

    /** {@link Recorded#NEVER} unless it must have happened by then. */
    private int end(Long element) {
        return add(element).ok() ? add(element).endedAt() : Recorded.NEVER;
    }

    private Call<SetRequest, List<Long>> add(Long element) {
        return Objects.requireNonNull(adds.get(element));
    }
}
