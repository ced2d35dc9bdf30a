package io.ratiskv.jepsen.checker;

import static io.ratiskv.jepsen.checker.QueuePredicate.DEAD_EXACT;

import io.ratiskv.jepsen.checker.QueueHistoryIndex.Delivery;
import io.ratiskv.jepsen.checker.QueueHistoryIndex.Story;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueResponse;
import io.ratiskv.jepsen.history.QueueSettlement;
import io.ratiskv.jepsen.history.QueueSettlement.Kind;
import java.util.List;

/** Checks that exactly the right messages reach the dead-letter queue, each of them once. */
final class DeadLetterCheck {
    private final QueueHistoryIndex truth;
    private final QueueFindings findings;

    DeadLetterCheck(QueueHistoryIndex truth, QueueFindings findings) {
        this.truth = truth;
        this.findings = findings;
    }

    void check() {
        for (Story story : truth.stories.values()) {
            List<Delivery> letters =
                    story.deliveries.stream().filter(Delivery::isLetter).toList();
            List<Delivery> home =
                    story.deliveries.stream().filter(d -> !d.isLetter()).toList();
            List<Call<QueueRequest, QueueResponse>> declared = truth.settled(home, Kind.DEAD);
            QueueRequest.Define queue = truth.queues.get(story.message.queue());
            int failuresMax = queue == null ? Integer.MAX_VALUE : queue.failuresMax();
            if (!letters.isEmpty()) {
                findings.checked(DEAD_EXACT);
                reason(story, home, letters.get(0));
                letters(story, letters, declared, failuresMax);
            }
            declared.stream().filter(Call::ok).forEach(call -> declared(story, call, letters));
            home.stream()
                    .filter(delivery -> delivery.received().failures() >= failuresMax)
                    .findFirst()
                    .ifPresent(delivery -> findings.add(
                            DEAD_EXACT,
                            "message " + story.message.name() + " has failed "
                                    + delivery.received().failures() + " times, but is not a dead letter",
                            delivery.call()));
        }
    }

    private void letters(
            Story story, List<Delivery> letters, List<Call<QueueRequest, QueueResponse>> declared, int failuresMax) {
        String name = story.message.name();
        Delivery first = letters.get(0);
        if (declared.isEmpty() && first.received().failures() < failuresMax) {
            findings.add(
                    DEAD_EXACT,
                    "message " + name + " is a dead letter after "
                            + first.received().failures() + " failures, but no consumer declared it dead",
                    first.call());
        }
        if (letters.stream().map(letter -> letter.received().id()).distinct().count() > 1) {
            findings.add(
                    DEAD_EXACT,
                    "message " + name + " is in the dead-letter queue more than once",
                    letters.stream().map(Delivery::call).toList());
        }
        story.deliveries.stream()
                .filter(delivery -> !delivery.isLetter() && delivery.token() > first.token())
                .findFirst()
                .ifPresent(delivery -> findings.add(
                        DEAD_EXACT,
                        "message " + name + " is a dead letter, and was delivered from its queue",
                        first.call(),
                        delivery.call()));
    }

    /** The last delivery made it a dead letter, so it must have that delivery's reason. */
    private void reason(Story story, List<Delivery> home, Delivery letter) {
        String reason = letter.received().reason();
        if (home.isEmpty() || reason.isEmpty()) {
            return;
        }
        Delivery last = home.get(home.size() - 1);
        List<Call<QueueRequest, QueueResponse>> settled = truth.settled(last);
        boolean isDeclared = settled.stream().map(QueueHistoryIndex::commit).anyMatch(commit -> commit.is(Kind.DEAD));
        if (letter.received().failures() > last.received().failures() + (isDeclared ? 0 : 1)) {
            // It failed again in the dead-letter queue, and has the reason of that failure.
            return;
        }
        boolean explained = settled.stream()
                .filter(Call::ok)
                .map(QueueHistoryIndex::commit)
                .anyMatch(commit -> commit.is(Kind.DEAD) || commit.is(Kind.RETRY));
        boolean isOwn = reason.endsWith(QueueSettlement.REASON + last.token());
        if (!isOwn && (explained || reason.contains(QueueSettlement.REASON))) {
            findings.add(
                    DEAD_EXACT,
                    "message " + story.message.name() + " is a dead letter for another reason: " + reason,
                    last.call(),
                    letter.call());
        }
    }

    private void declared(Story story, Call<QueueRequest, QueueResponse> call, List<Delivery> letters) {
        if (letters.isEmpty() && truth.isDrained(story.message.queue())) {
            findings.add(
                    DEAD_EXACT,
                    "message " + story.message.name() + " was declared dead, but is not a dead letter",
                    call);
        }
    }
}
