package io.ratiskv.server.queue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Mutants of queues that violate their guarantees. Thread: the writer. */
public final class WeakQueues {
    private WeakQueues() {}

    /** Whether a consumer has the message that was delivered with this token. */
    public static boolean isOut(QueueTable queues, long token) {
        return queues.messages.delivered(token) != null;
    }

    /** Messages are handed out when a member ends a step of an entry, and members end them where they like. */
    public static void handOutByTheStep(QueueTable queues, Random steps) {
        queues.handOut = (nowMillis, effects) -> {
            if (steps.nextBoolean()) {
                queues.messages.handOut(nowMillis, effects);
            }
        };
    }

    /** Copies dead letters, each once. */
    public static final class LetterCopies {
        private final Set<Long> seen = new HashSet<>();

        /** Those that have come since the last call. */
        public void add(QueueTable queues, long nowMillis) {
            for (MessageQueue queue : queues.queues.after("")) {
                if (queue.settings.holdsDeadLetters()) {
                    List<QueuedMessage> letters = new ArrayList<>();
                    queue.all(0).forEachRemaining(letters::add);
                    letters.stream()
                            .filter(letter -> seen.add(letter.id))
                            .forEach(letter -> copy(queues, letter, nowMillis));
                }
            }
        }

        private void copy(QueueTable queues, QueuedMessage letter, long nowMillis) {
            StoredBody body = queues.messages.bodies().find(letter.bodyId());
            if (body != null) {
                NewMessage copy = new NewMessage(
                        letter.queue.id.name(), "", "", letter.group, letter.priority, 0, 0, "", body.body(), 0);
                queues.messages.send(copy, List.of(letter.queue), body.revision(), nowMillis);
                seen.add(queues.last.message);
            }
        }
    }
}
