package io.ratiskv.jepsen.checker;

import static io.ratiskv.jepsen.checker.QueuePredicate.ONCE;

import io.ratiskv.jepsen.checker.QueueTruth.Delivery;
import io.ratiskv.jepsen.checker.QueueTruth.Happened;
import io.ratiskv.jepsen.checker.QueueTruth.Story;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.QueueAnswer;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueSettlement.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Checks that each acknowledged message has exactly one effect and every other message has none. */
final class QueueEffects {
    private final QueueTruth truth;
    private final QueueFindings findings;

    QueueEffects(QueueTruth truth, QueueFindings findings) {
        this.truth = truth;
        this.findings = findings;
    }

    void check() {
        versions();
        for (Story story : truth.stories.values()) {
            String name = story.message.name();
            long ids = story.deliveries.stream()
                    .filter(delivery -> !delivery.isLetter())
                    .map(delivery -> delivery.received().id())
                    .distinct()
                    .count();
            if (ids > 1) {
                findings.add(
                        ONCE,
                        "message " + name + " was delivered under " + ids + " ids",
                        story.deliveries.stream().map(Delivery::call).toList());
            }
            story.deliveries.forEach(delivery -> settled(story, delivery));
        }
    }

    /** A key that was put twice is a second effect of its message. */
    private void versions() {
        Map<String, List<Call<QueueRequest, QueueAnswer>>> byKey = new LinkedHashMap<>();
        for (Call<QueueRequest, QueueAnswer> call : truth.commits) {
            String key = QueueTruth.commit(call).key();
            if (!key.isEmpty()) {
                byKey.computeIfAbsent(key, any -> new ArrayList<>()).add(call);
            }
        }
        byKey.forEach((name, commits) -> {
            QueueAnswer.Key key = truth.key(name);
            findings.checked(ONCE);
            if (key != null && key.version() > 1) {
                findings.add(ONCE, "key " + name + " was put " + key.version() + " times", commits);
            }
        });
    }

    private void settled(Story story, Delivery delivery) {
        for (Call<QueueRequest, QueueAnswer> call : truth.settled(delivery)) {
            for (Delivery later : story.deliveries) {
                if (later.token() <= delivery.token()) {
                    continue;
                }
                if (call.ok() && later.call().endedAt() < call.invokedAt()) {
                    findings.add(
                            ONCE,
                            "message " + story.message.name() + " was settled by an old delivery",
                            delivery.call(),
                            later.call(),
                            call);
                    return;
                }
                if (QueueTruth.commit(call).is(Kind.DONE) && truth.happened(call) == Happened.YES) {
                    findings.add(
                            ONCE,
                            "message " + story.message.name() + " was redelivered after its acknowledgement",
                            call,
                            later.call());
                    return;
                }
            }
        }
    }
}
