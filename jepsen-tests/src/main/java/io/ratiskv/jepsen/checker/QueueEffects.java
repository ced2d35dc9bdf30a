package io.ratiskv.jepsen.checker;

import static io.ratiskv.jepsen.checker.QueuePredicate.ONCE;

import io.ratiskv.jepsen.checker.QueueHistoryIndex.Delivery;
import io.ratiskv.jepsen.checker.QueueHistoryIndex.Happened;
import io.ratiskv.jepsen.checker.QueueHistoryIndex.Story;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueResponse;
import io.ratiskv.jepsen.history.QueueSettlement.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Checks that each acknowledged message has exactly one effect and every other message has none. */
final class QueueEffects {
    private final QueueHistoryIndex truth;
    private final QueueFindings findings;

    QueueEffects(QueueHistoryIndex truth, QueueFindings findings) {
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
        Map<String, List<Call<QueueRequest, QueueResponse>>> byKey = new LinkedHashMap<>();
        for (Call<QueueRequest, QueueResponse> call : truth.commits) {
            String key = QueueHistoryIndex.commit(call).key();
            if (!key.isEmpty()) {
                byKey.computeIfAbsent(key, any -> new ArrayList<>()).add(call);
            }
        }
        byKey.forEach((name, commits) -> {
            QueueResponse.Key key = truth.key(name);
            findings.checked(ONCE);
            if (key != null && key.version() > 1) {
                findings.add(ONCE, "key " + name + " was put " + key.version() + " times", commits);
            }
        });
    }

    private void settled(Story story, Delivery delivery) {
        for (Call<QueueRequest, QueueResponse> call : truth.settled(delivery)) {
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
                if (QueueHistoryIndex.commit(call).is(Kind.DONE) && truth.happened(call) == Happened.YES) {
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
