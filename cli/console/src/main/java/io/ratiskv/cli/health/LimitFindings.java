package io.ratiskv.cli.health;

import io.ratiskv.cli.health.Finding.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the shared limits and the queues that are nearly full, and dead-letter queues without a source. */
final class LimitFindings {
    /** Matches the alerts RatisKvLimitNearlyReached and RatisKvQueueNearlyFull. */
    private static final double NEARLY_FULL = 0.8;

    private static final int QUEUES_MAX = 10;
    private static final String BLOCKING = "ratiskv_queue_blocking_ratio";

    private LimitFindings() {}

    static List<Finding> of(List<MetricsText> members) {
        List<Finding> findings = new ArrayList<>();
        for (Map.Entry<String, Double> limit : above(NEARLY_FULL, members, "ratiskv_limit_used_ratio", "limit")) {
            String name = limit.getKey();
            String user = labels(members, "ratiskv_limit_largest_user_state", "user", "limit", name);
            String what = "the shared limit '" + name + "' is " + percent(limit) + " used"
                    + (user.isEmpty() ? "" : "; largest user: " + user);
            // Storage has a finding for each member. Nothing is rejected at the limits on prefetch and tokens.
            if (!name.equals("storage")) {
                Severity severity = name.matches("prefetch|tokens") ? Severity.NOTE : severity(limit);
                String advice = (name.startsWith("response_bytes")
                                ? "'kvctl session list' shows the clients that hold the most; "
                                : "")
                        + "docs/reference/monitoring.md#shared-limits has the remedy for each limit";
                findings.add(new Finding(severity, "", what, advice));
            }
        }
        List<Map.Entry<String, Double>> queues = above(NEARLY_FULL, members, BLOCKING, "queue");
        queues.stream().limit(QUEUES_MAX).forEach(queue -> findings.add(fullQueue(queue, members)));
        if (queues.size() > QUEUES_MAX) {
            String what = "further queues that are nearly full: " + (queues.size() - QUEUES_MAX);
            findings.add(new Finding(Severity.WARNING, "", what, "the metric " + BLOCKING + " names all of them"));
        }
        above(0, members, "ratiskv_queue_orphaned_queues", "example").stream()
                .limit(1)
                .forEach(orphans -> findings.add(new Finding(
                        Severity.NOTE,
                        "",
                        "dead-letter queues without a source queue: "
                                + orphans.getValue().longValue() + ", such as " + orphans.getKey(),
                        "they count against the limit on queues: delete those that you no longer need;"
                                + " 'kvctl queue delete --with-dead-letter-queue' leaves none behind")));
        return findings;
    }

    private static Finding fullQueue(Map.Entry<String, Double> queue, List<MetricsText> members) {
        String name = queue.getKey();
        String topics = labels(members, BLOCKING, "topic", "queue", name);
        boolean letters = members.stream()
                .anyMatch(metrics -> metrics.value("ratiskv_queue_dead_letters_used_ratio", "queue", name)
                                .orElse(0)
                        >= queue.getValue());
        return new Finding(
                severity(queue),
                "",
                (letters ? "the dead-letter queue of " : "queue ") + name + " is " + percent(queue)
                        + " full; at the limit, sends to " + name + " are rejected"
                        + (topics.isEmpty() ? "" : ", which blocks its topics: " + topics),
                (letters ? "redrive or purge the dead letters" : "start or add consumers")
                        + ", or raise the limit; see 'kvctl queue show " + name + "'");
    }

    /** Returns the greatest value that any member reports for each value of the label, in descending order. */
    private static List<Map.Entry<String, Double>> above(
            double threshold, List<MetricsText> members, String metric, String label) {
        Map<String, Double> values = new TreeMap<>();
        members.forEach(metrics -> metrics.forEach(metric, label, (name, value) -> {
            if (value > threshold) {
                values.merge(name, value, Math::max);
            }
        }));
        return values.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .toList();
    }

    private static String labels(List<MetricsText> members, String metric, String label, String... selector) {
        Set<String> values = new TreeSet<>();
        members.forEach(metrics -> values.addAll(metrics.labelsWhere(metric, label, selector)));
        values.remove("");
        return String.join(", ", values);
    }

    private static Severity severity(Map.Entry<String, Double> used) {
        return used.getValue() >= 1 ? Severity.CRITICAL : Severity.WARNING;
    }

    private static String percent(Map.Entry<String, Double> used) {
        return (int) (used.getValue() * 100) + "%";
    }
}
