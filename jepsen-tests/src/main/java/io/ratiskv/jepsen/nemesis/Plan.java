package io.ratiskv.jepsen.nemesis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Generates the endless sequence of a schedule's choices: the kind of fault, its start, its duration and its own seed.
 * The same seed, kinds and pace produce the same sequence, whatever the cluster does. Kinds are drawn without
 * replacement, so no kind recurs before every other has been drawn. A run with fewer steps than kinds therefore lacks
 * some; {@link Schedule#complete} adds those that it requires.
 *
 * <p>Not thread-safe.
 */
public final class Plan {
    private final Random random;
    private final List<String> kinds;
    private final Pace pace;
    private final List<String> cards = new ArrayList<>();
    private Duration at = Duration.ZERO;
    private String last = "";

    /**
     * One scheduled fault.
     *
     * @param nemesis its kind
     * @param at its start, measured from the start of the schedule
     * @param lasts its duration
     * @param seed the seed of its own choices
     */
    public record Step(String nemesis, Duration at, Duration lasts, long seed) {}

    /** Creates a plan for at least one kind. The order of the kinds does not matter. */
    public Plan(long seed, Collection<String> kinds, Pace pace) {
        if (kinds.isEmpty()) {
            throw new IllegalArgumentException("a schedule without faults");
        }
        this.random = new Random(seed);
        this.kinds = kinds.stream().sorted().distinct().toList();
        this.pace = pace;
    }

    /** Returns the next fault, which starts after the previous one. */
    public Step next() {
        at = at.plusNanos((long) (pace.interval().toNanos() * (0.5 + random.nextDouble())));
        long spread = pace.lastsMax().minus(pace.lastsMin()).toNanos();
        Duration lasts = pace.lastsMin().plusNanos((long) (spread * random.nextDouble()));
        return new Step(draw(), at, lasts, random.nextLong());
    }

    private String draw() {
        if (cards.isEmpty()) {
            cards.addAll(kinds);
            Collections.shuffle(cards, random);
            // Avoid the same kind twice in a row at the boundary between two rounds.
            if (cards.size() > 1 && cards.get(cards.size() - 1).equals(last)) {
                Collections.swap(cards, 0, cards.size() - 1);
            }
        }
        last = cards.remove(cards.size() - 1);
        return last;
    }
}
