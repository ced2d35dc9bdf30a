package io.ratiskv.jepsen.checker;

import static io.ratiskv.jepsen.checker.QueuePredicate.BOUNDED;

import io.ratiskv.jepsen.checker.QueueHistoryIndex.Delivery;
import io.ratiskv.jepsen.checker.QueueHistoryIndex.Story;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueResponse;
import io.ratiskv.jepsen.history.Recorded;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks that queues stay within their limits, according to both their own statistics and their clients' calls. */
final class QueueLengths {
    private final QueueHistoryIndex truth;
    private final QueueFindings findings;

    QueueLengths(QueueHistoryIndex truth, QueueFindings findings) {
        this.truth = truth;
        this.findings = findings;
    }

    /** An event from which a message was certainly in the queue, or from which it may have left. */
    private record Step(int place, String queue, int change, Call<QueueRequest, QueueResponse> call) {}

    void check() {
        for (Call<QueueRequest, QueueResponse> call : truth.calls) {
            if (call.input() instanceof QueueRequest.Length asked
                    && call.output() instanceof QueueResponse.Messages messages) {
                QueueRequest.Define queue = truth.queues.get(asked.queue());
                findings.checked(BOUNDED);
                if (queue != null && messages.count() > queue.messagesMax()) {
                    tooMany(asked.queue(), messages.count(), queue, call);
                }
            }
        }
        List<Step> steps = new ArrayList<>();
        truth.stories.values().stream()
                .filter(story -> story.sent.ok() && story.message.timeToLiveMillis() == 0)
                .forEach(story -> add(story, steps));
        steps.sort(Comparator.comparingInt(Step::place));
        count(steps);
    }

    private void add(Story story, List<Step> steps) {
        int end = end(story);
        if (end > story.sent.endedAt()) {
            steps.add(new Step(story.sent.endedAt(), story.message.queue(), 1, story.sent));
            steps.add(new Step(end, story.message.queue(), -1, story.sent));
        }
    }

    /** Returns the event before which the message was certainly still in its queue. */
    private int end(Story story) {
        int end = Recorded.NEVER;
        for (Delivery delivery : story.deliveries) {
            if (delivery.isLetter()) {
                // It may have left its queue as soon as it was delivered for the first time.
                return Math.min(end, story.deliveries.get(0).call().invokedAt());
            }
            for (Call<QueueRequest, QueueResponse> call : truth.settled(delivery)) {
                end = Math.min(end, call.invokedAt());
            }
        }
        return end;
    }

    private void count(List<Step> steps) {
        Map<String, Long> lengths = new HashMap<>();
        for (Step step : steps) {
            long length = lengths.merge(step.queue(), (long) step.change(), Long::sum);
            QueueRequest.Define queue = truth.queues.get(step.queue());
            if (queue != null && length > queue.messagesMax()) {
                tooMany(step.queue(), length, queue, step.call());
            }
        }
    }

    private void tooMany(String name, long length, QueueRequest.Define queue, Call<QueueRequest, QueueResponse> call) {
        findings.add(
                BOUNDED,
                "queue " + name + " held " + length + " messages, but its limit is " + queue.messagesMax(),
                call);
    }
}
