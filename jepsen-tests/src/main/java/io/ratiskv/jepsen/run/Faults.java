package io.ratiskv.jepsen.run;

import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.checker.Violation;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.nemesis.FaultSpan;
import io.ratiskv.jepsen.nemesis.Nemeses;
import io.ratiskv.jepsen.nemesis.Nemesis;
import io.ratiskv.jepsen.nemesis.Pace;
import io.ratiskv.jepsen.nemesis.Schedule;
import io.ratiskv.jepsen.nemesis.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Schedules those faults of a plan that are available on this machine, in an order determined by the seed.
 *
 * <p>Not thread-safe.
 */
final class Faults implements AutoCloseable {
    private static final Duration LASTS_MIN = Duration.ofSeconds(1);
    private static final int AT_ONCE_MAX = 2;

    private final Timeline timeline;
    private final List<Nemesis> possible;
    private final List<String> skipped;
    private final @Nullable Schedule schedule;
    private final int leastKinds;
    private final List<String> required;

    private Faults(
            RunPlan plan,
            Timeline timeline,
            List<Nemesis> possible,
            List<String> skipped,
            @Nullable Schedule schedule) {
        this.leastKinds = MinimumActivity.leastKinds(plan.duration(), plan.faultInterval(), possible.size());
        this.required = plan.requiredFaults();
        this.timeline = timeline;
        this.possible = possible;
        this.skipped = skipped;
        this.schedule = schedule;
    }

    /** Starts the schedule; none if the plan has no faults, or none that is possible. */
    static Faults start(RunPlan plan, LocalCluster cluster, long beganNanos) {
        Timeline timeline = new Timeline(beganNanos);
        Nemeses nemeses = Nemeses.of(cluster);
        List<Nemesis> chosen = nemeses.select(String.join(",", plan.faults()));
        List<Nemesis> possible =
                chosen.stream().filter(n -> n.unavailable().isEmpty()).toList();
        List<String> skipped = chosen.stream()
                .filter(n -> n.unavailable().isPresent())
                .map(n -> n.name() + ": " + n.unavailable().orElse(""))
                .toList();
        Schedule schedule =
                possible.isEmpty() ? null : Schedule.start(possible, pace(plan), plan.seed(), timeline, nemeses::heal);
        return new Faults(plan, timeline, possible, skipped, schedule);
    }

    /** A fault lasts up to the interval, so that about one is active at any time. */
    private static Pace pace(RunPlan plan) {
        Duration longest = plan.faultInterval().compareTo(LASTS_MIN) > 0 ? plan.faultInterval() : LASTS_MIN;
        return new Pace(plan.faultInterval(), LASTS_MIN, longest, AT_ONCE_MAX);
    }

    /** See {@link Schedule#hold}. */
    void hold(boolean now) {
        if (schedule != null) {
            schedule.hold(now);
        }
    }

    /** See {@link Schedule#complete}. */
    void complete(Runnable awaitRecovery) {
        if (schedule != null) {
            schedule.complete(
                    required.stream().filter(possibleNames()::contains).toList(), awaitRecovery);
        }
    }

    /** See {@link Schedule#isOver}. */
    boolean isOver() {
        return schedule == null || schedule.isOver();
    }

    private List<String> possibleNames() {
        return possible.stream().map(Nemesis::name).toList();
    }

    /** Ends all faults and heals. */
    @Override
    public void close() {
        if (schedule != null) {
            schedule.close();
        }
    }

    /** Returns the names of the active faults, or an empty string. */
    String activeFaults() {
        return timeline.activeFaults();
    }

    /** Returns whether enough kinds have started, or are required, that the random schedule may end. */
    boolean didEnough() {
        return Math.max(timeline.counts().size(), required.size()) >= leastKinds;
    }

    List<FaultSpan> spans() {
        return timeline.spans();
    }

    /** What the plan wants and this machine or cluster cannot do, with the reason. */
    List<String> skipped() {
        return skipped;
    }

    Verdict verdict() {
        return verdict(timeline, required, possibleNames(), leastKinds);
    }

    /**
     * Returns an unknown verdict if a fault failed or left no evidence, or if too few kinds ran.
     *
     * @param required the kinds that must have left evidence, even if they are unavailable
     * @param possible the requested kinds that are available
     * @param leastKinds how many of them must have run
     */
    static Verdict verdict(Timeline timeline, List<String> required, List<String> possible, int leastKinds) {
        int begun = timeline.spans().size();
        Set<String> kinds = timeline.counts().keySet();
        List<Violation> broken = timeline.violations().stream()
                .map(sentence -> new Violation(sentence, List.of()))
                .toList();
        if (!broken.isEmpty()) {
            return Verdict.of("faults", begun, "faults observed violated guarantees", broken);
        }
        List<String> troubles = new ArrayList<>(timeline.problems());
        timeline.unseen().forEach(kind -> troubles.add(kind + " left no evidence"));
        required.stream()
                .filter(kind -> !kinds.contains(kind))
                .forEach(kind -> troubles.add(kind + " was not injected"));
        if (kinds.size() < leastKinds) {
            troubles.add("faults of " + kinds.size() + " kinds out of " + possible.size() + ", at least " + leastKinds
                    + " are needed");
        }
        if (!troubles.isEmpty()) {
            return Verdict.unknown("faults", begun, String.join("; ", troubles));
        }
        String notReached =
                possible.stream().filter(name -> !kinds.contains(name)).collect(Collectors.joining(", "));
        return Verdict.of(
                "faults",
                begun,
                begun + " faults of " + kinds.size() + " kinds left evidence"
                        + (notReached.isEmpty() ? "" : "; not reached: " + notReached),
                List.of());
    }
}
