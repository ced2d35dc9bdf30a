package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.checker.QueueHistoryIndex.Delivery;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueResponse;
import io.ratiskv.jepsen.history.QueueSettlement.Kind;
import java.util.Arrays;
import java.util.List;

/**
 * Checks queues against eight guarantees ({@link QueuePredicate}). Every message has a unique name. A consumer that
 * acknowledges a message blindly puts a key of that name in the same commit, so the key's version is the number of
 * times that the message took effect. The history ends with reads of all keys and of each queue's length, after
 * consumers have had time to drain the queues.
 *
 * <p>Relies on revisions and on the order of delivery tokens.
 */
public final class QueueChecks {
    private QueueChecks() {}

    /**
     * Returns one verdict for each predicate, in their order.
     *
     * @param clockRateMax the maximum speed of a leader's clock, which determines when delayed messages are due
     */
    public static List<Verdict> verdicts(List<Call<QueueRequest, QueueResponse>> calls, double clockRateMax) {
        QueueFindings findings = new QueueFindings();
        QueueHistoryIndex truth = new QueueHistoryIndex(calls);
        new QueueCommits(truth, findings).check();
        new QueueEffects(truth, findings).check();
        new QueueOrder(truth, findings).check();
        new QueueTimes(truth, findings, clockRateMax).check();
        new DeadLetterCheck(truth, findings).check();
        new QueueLengths(truth, findings).check();
        String summary = summary(truth);
        return Arrays.stream(QueuePredicate.values())
                .map(predicate -> findings.verdict(predicate, summary))
                .toList();
    }

    private static String summary(QueueHistoryIndex truth) {
        long sent = truth.stories.values().stream().filter(s -> s.sent.ok()).count();
        long deliveries = truth.stories.values().stream()
                .mapToLong(s -> s.deliveries.size())
                .sum();
        long done = truth.stories.values().stream()
                .filter(s -> s.deliveries.stream().noneMatch(Delivery::isLetter))
                .filter(s -> !truth.settled(s.deliveries, Kind.DONE).isEmpty())
                .count();
        long letters = truth.stories.values().stream()
                .filter(s -> s.deliveries.stream().anyMatch(Delivery::isLetter))
                .count();
        long refused = truth.commits.stream()
                .filter(call -> call.completion() == Completion.FAIL)
                .count();
        return sent + " messages sent, " + deliveries + " deliveries, " + done + " done, " + letters + " dead letters, "
                + refused + " commits refused";
    }
}
