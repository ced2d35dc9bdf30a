package io.ratiskv.cli.console.api;

import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.client.Binding;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueDetails;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Queues;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;

/** Handles requests for queues and topics: their depth, consumers and messages, and the operator's actions. */
final class QueuePages {
    private static final int BODY_BYTES_MAX = 2_048;
    private static final int PAGE = 50;
    private static final int PAGE_MAX = 200;

    private QueuePages() {}

    static void addTo(Api api) {
        api.read(
                "queues",
                (view, query) -> new Json()
                        .list(
                                "queues",
                                view.db().queues().list(),
                                queue -> info(queue).done())
                        .moment("at", Instant.now())
                        .done());
        api.read("topics", (view, query) -> topics(view.db().queues()));
        api.read("queue", (view, query) -> details(view.db().queues().details(query.required("name"))));
        api.read("queue/messages", (view, query) -> messages(view.db().queues(), query));
        api.read("queue/message", (view, query) -> message(view.db().queues(), query));
        api.change("queue/pause", (db, form) -> {
            db.queues().pause(form.text("queue"));
            return changed(1);
        });
        api.change("queue/resume", (db, form) -> {
            db.queues().resume(form.text("queue"));
            return changed(1);
        });
        api.change("queue/redrive", (db, form) -> redrive(db.queues(), form.text("queue"), messageId(form)));
        api.change("queue/purge", (db, form) -> {
            long id = messageId(form).orElseThrow(() -> Refused.invalid("id: is missing"));
            return changed(db.queues().purge(form.text("queue"), id) ? 1 : 0);
        });
        // A route of its own, so that a request that lacks its id cannot empty a queue.
        api.change("queue/purge-all", (db, form) -> changed(db.queues().purge(form.text("queue"))));
        api.change("queue/send", TestMessage::send);
    }

    private static JsonValue redrive(Queues queues, String queue, Optional<Long> id) {
        long moved = id.isEmpty() ? queues.redrive(queue) : queues.redrive(queue, id.get()) ? 1 : 0;
        List<String> missing = id.isPresent() && moved > 0 ? List.of() : missingSources(queues, queue, id);
        return new Json().number("changed", moved).texts("missing", missing).done();
    }

    /** Returns the deleted source queues of one dead letter, or of the first ones. A redrive skips their messages. */
    private static List<String> missingSources(Queues queues, String queue, Optional<Long> id) {
        try {
            return queues.peek(queue, id.orElse(1L) - 1, id.isPresent() ? 1 : PAGE).stream()
                    .filter(message -> id.isEmpty() || message.id() == id.get())
                    .map(message -> message.sent().queue())
                    .distinct()
                    .filter(source -> !source.isEmpty() && queues.find(source).isEmpty())
                    .toList();
        } catch (KvException unknown) {
            // The redrive has succeeded, and must be reported as such.
            return List.of();
        }
    }

    private static JsonValue topics(Queues queues) {
        Json page = new Json().list("bindings", queues.bindings(), QueuePages::binding);
        var definitions = List.copyOf(queues.topicDefinitions().entrySet());
        if (!definitions.isEmpty()) {
            page.list(
                    "definitions",
                    definitions,
                    topic -> new Json()
                            .text("topic", topic.getKey())
                            .text("unrouted", topic.getValue().name().toLowerCase(Locale.ROOT))
                            .done());
        }
        return page.done();
    }

    /** To the cluster, 0 means every message. */
    private static Optional<Long> messageId(Form form) {
        Optional<Long> id = form.id("id");
        if (id.isPresent() && id.get() < 1) {
            throw Refused.invalid("id: must be 1 or more");
        }
        return id;
    }

    private static JsonValue binding(Binding binding) {
        return new Json()
                .text("topic", binding.topic())
                .text("queue", binding.queue())
                .text("pattern", binding.pattern())
                .done();
    }

    static JsonValue changed(long count) {
        return new Json().number("changed", count).done();
    }

    private static Json info(QueueInfo queue) {
        QueueSpec spec = queue.spec();
        return new Json()
                .text("name", queue.name())
                .flag("paused", queue.paused())
                .number("ready", queue.ready())
                .number("delayed", queue.delayed())
                .number("held", queue.held())
                .number("bytes", queue.bytes())
                .number("messagesMax", spec.messagesMax())
                .number("bytesMax", spec.bytesMax())
                .millis("oldestReadyMs", queue.oldestReady())
                .number("consumers", queue.consumers())
                .number("heldGroups", queue.heldGroups())
                .text("deadLetterQueue", spec.deadLetterQueue())
                .decimal("deadLettersUsed", OptionalDouble.of(queue.deadLettersUsed()))
                .put(
                        "counters",
                        new Json()
                                .number("sent", queue.counters().sent())
                                .number("done", queue.counters().done())
                                .number("failed", queue.counters().failed())
                                .done());
    }

    private static JsonValue details(QueueDetails queue) {
        QueueSpec spec = queue.info().spec();
        return new Json()
                .put(
                        "queue",
                        info(queue.info())
                                .number("failuresMax", spec.failuresMax())
                                .millis("handlerMs", spec.handlerTime())
                                .millis("dedupeMs", spec.dedupeTime())
                                .flag("keepsExpired", spec.keepsExpired())
                                .flag("holdsGroups", spec.holdsGroups())
                                .option("whenFull", spec.overflow())
                                .done())
                .list(
                        "consumers",
                        queue.consumers(),
                        consumer -> new Json()
                                .id("id", consumer.id())
                                .text("name", consumer.name())
                                .number("prefetch", consumer.prefetch())
                                .number("workers", consumer.workers())
                                .number("messages", consumer.messages())
                                .id("oldestId", consumer.oldestId())
                                .millis("oldestMs", consumer.oldestTime())
                                .done())
                .list(
                        "groups",
                        queue.heldGroups(),
                        group -> new Json()
                                .text("group", group.group())
                                .number("waiting", group.waiting())
                                .id("failedId", group.failedId())
                                .done())
                .texts("topics", queue.topics())
                .list("bindings", queue.bindings(), QueuePages::binding)
                .moment("at", Instant.now())
                .done();
    }

    private static JsonValue messages(Queues queues, Query query) {
        int limit = (int) query.number("limit", PAGE, 1, PAGE_MAX);
        long after = query.number("after", 0, 0, Long.MAX_VALUE);
        String queue = query.required("name");
        List<QueuedMessage> page = queues.peek(queue, after, limit);
        // Large messages make a page shorter, so its length does not tell whether it is the last.
        boolean isLast =
                page.isEmpty() || queues.peek(queue, page.getLast().id(), 1).isEmpty();
        return new Json()
                .list("messages", page, message -> message(message, BODY_BYTES_MAX))
                .id("next", isLast ? 0 : page.getLast().id())
                .done();
    }

    private static JsonValue message(Queues queues, Query query) {
        long id = query.number("id", 0, 1, Long.MAX_VALUE);
        QueuedMessage found = queues.peek(query.required("name"), Math.max(0, id - 1), 1).stream()
                .filter(message -> message.id() == id)
                .findFirst()
                .orElseThrow(() -> new Refused(404, "not-found", "message " + id + " no longer exists"));
        return new Json().put("message", message(found, Integer.MAX_VALUE)).done();
    }

    private static JsonValue.Document message(QueuedMessage message, int bytesMax) {
        Message sent = message.sent();
        Json json = new Json()
                .id("id", message.id())
                .option("state", message.state())
                .millis("stateMs", message.stateTime());
        message.due().ifPresentOrElse(due -> json.millis("dueMs", due), () -> json.nothing("dueMs"));
        return json.number("failures", message.failures())
                .text("reason", message.reason())
                .id("consumer", message.consumer())
                .number("bytes", message.bytes())
                .text("queue", sent.queue())
                .text("topic", sent.topic())
                .text("routingKey", sent.routingKey())
                .text("group", sent.group())
                .number("priority", sent.priority())
                .text("messageId", sent.messageId())
                .list(
                        "headers",
                        sent.headers().entrySet(),
                        header -> new JsonValue.Array(
                                List.of(new JsonValue.Text(header.getKey()), new JsonValue.Text(header.getValue()))))
                .put("body", Json.of(sent.body(), bytesMax))
                .done();
    }
}
