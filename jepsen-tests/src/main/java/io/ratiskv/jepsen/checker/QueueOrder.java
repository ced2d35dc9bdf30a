package io.ratiskv.jepsen.checker;

import static io.ratiskv.jepsen.checker.QueuePredicate.IN_ORDER;

import io.ratiskv.jepsen.checker.QueueHistoryIndex.Delivery;
import io.ratiskv.jepsen.checker.QueueHistoryIndex.Story;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueResponse;
import io.ratiskv.jepsen.history.QueueSettlement.Kind;
import io.ratiskv.jepsen.history.Recorded;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Checks that the messages of a group are delivered one at a time and in order. */
final class QueueOrder {
    private final QueueHistoryIndex truth;
    private final QueueFindings findings;

    QueueOrder(QueueHistoryIndex truth, QueueFindings findings) {
        this.truth = truth;
        this.findings = findings;
    }

    /** The effect of a message. */
    private record Effect(String name, long id, long revision, Call<QueueRequest, QueueResponse> call) {}

    void check() {
        Map<String, List<Effect>> effects = new LinkedHashMap<>();
        Map<String, List<Delivery>> deliveries = new LinkedHashMap<>();
        for (Story story : truth.stories.values()) {
            if (story.message.group().isEmpty()) {
                continue;
            }
            for (Delivery delivery : story.deliveries) {
                String group = delivery.queue() + " " + story.message.group();
                deliveries.computeIfAbsent(group, any -> new ArrayList<>()).add(delivery);
                // One that was delayed joins its group when it is due.
                if (!delivery.isLetter() && story.message.delayMillis() == 0) {
                    effects(delivery, effects.computeIfAbsent(group, any -> new ArrayList<>()));
                }
            }
        }
        effects.forEach(this::byId);
        deliveries.forEach(this::oneAtATime);
    }

    private void effects(Delivery delivery, List<Effect> of) {
        for (Call<QueueRequest, QueueResponse> call : truth.settled(List.of(delivery), Kind.DONE)) {
            QueueResponse.Key key = truth.key(QueueHistoryIndex.commit(call).key());
            if (key != null && key.version() == 1 && key.token() == delivery.token()) {
                of.add(new Effect(
                        delivery.received().name(), delivery.received().id(), key.revision(), call));
            }
        }
    }

    private void byId(String group, List<Effect> effects) {
        effects.sort(Comparator.comparingLong(Effect::id));
        Effect newest = null;
        for (Effect effect : effects) {
            findings.checked(IN_ORDER);
            if (newest != null && effect.revision() < newest.revision()) {
                findings.add(
                        IN_ORDER,
                        "in group " + group + " message " + effect.name() + " took effect before " + newest.name()
                                + ", which was sent earlier",
                        newest.call(),
                        effect.call());
            } else {
                newest = effect;
            }
        }
    }

    /**
     * A consumer that settles a delivery held the message until then, so no other message of the group may have been
     * delivered meanwhile.
     */
    private void oneAtATime(String group, List<Delivery> deliveries) {
        deliveries.sort(Comparator.comparingLong(Delivery::token));
        int earliestLater = Recorded.NEVER;
        for (int i = deliveries.size() - 1; i >= 0; i--) {
            Delivery delivery = deliveries.get(i);
            for (Call<QueueRequest, QueueResponse> settled : truth.settled(delivery)) {
                if (settled.ok() && earliestLater < settled.invokedAt()) {
                    overlap(group, delivery, deliveries.subList(i + 1, deliveries.size()), settled);
                }
            }
            earliestLater = Math.min(earliestLater, delivery.call().endedAt());
        }
    }

    private void overlap(
            String group, Delivery first, List<Delivery> later, Call<QueueRequest, QueueResponse> settled) {
        later.stream()
                .filter(other -> other.call().endedAt() < settled.invokedAt())
                .filter(other ->
                        !other.received().name().equals(first.received().name()))
                .findFirst()
                .ifPresent(other -> findings.add(
                        IN_ORDER,
                        "of group " + group + " messages " + first.received().name() + " and "
                                + other.received().name() + " were in flight at the same time",
                        first.call(),
                        other.call(),
                        settled));
    }
}
