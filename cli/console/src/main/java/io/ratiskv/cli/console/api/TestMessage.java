package io.ratiskv.cli.console.api;

import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.client.Binding;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.SendResult;
import io.ratiskv.client.Txn;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Sends a message, and reports which queues received it. A member reports only their number, so the names come from the
 * topic's bindings. They are omitted unless they agree with that number, because a user may see only some bindings.
 */
final class TestMessage {
    private TestMessage() {}

    static JsonValue send(KvClient db, Form form) {
        Optional<String> topic = form.optional("topic");
        if (topic.isPresent() == form.optional("queue").isPresent()) {
            throw Refused.invalid("exactly one of queue and topic is required");
        }
        Message message = topic.map(Message::toTopic)
                .orElseGet(() -> Message.to(form.text("queue")))
                .routingKey(form.optional("routingKey").orElse(""))
                .group(form.optional("group").orElse(""))
                .body(form.bytes("body"));
        List<String> queues = topic.isPresent() ? boundQueues(db, message) : List.of(message.queue());
        SendResult sent = db.txn(Txn.of(message)).send(0);
        return new Json()
                .id("id", sent.id())
                .number("copies", sent.queues())
                .texts("queues", queues.size() == sent.queues() ? queues : List.of())
                .done();
    }

    /** Returns the queues sorted by name, which is the order of their copies' ids. */
    private static List<String> boundQueues(KvClient db, Message message) {
        try {
            return db.queues().bindings().stream()
                    .filter(binding ->
                            binding.topic().equals(message.topic()) && matches(binding.pattern(), message.routingKey()))
                    .map(Binding::queue)
                    .distinct()
                    .toList();
        } catch (PermissionDeniedException unknown) {
            return List.of();
        }
    }

    private static boolean matches(String pattern, String routingKey) {
        List<String> key = words(routingKey);
        // Bit i is set if the pattern so far matches the first i words of the key.
        BitSet matched = new BitSet();
        matched.set(0);
        for (String word : words(pattern)) {
            BitSet next = new BitSet();
            if (!word.equals("#")) {
                matched.stream()
                        .filter(i -> i < key.size() && (word.equals("*") || word.equals(key.get(i))))
                        .forEach(i -> next.set(i + 1));
            } else if (!matched.isEmpty()) {
                next.set(matched.nextSetBit(0), key.size() + 1);
            }
            matched = next;
        }
        return matched.get(key.size());
    }

    private static List<String> words(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split("\\.", -1));
    }
}
