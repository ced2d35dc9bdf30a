package io.ratiskv.gateway.rest;

import io.ratiskv.client.Binding;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueDetails;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.Txn;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.Unrouted;
import io.ratiskv.protocol.platform.Futures;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Serves the routes of queues, topics and receipts, except for receiving and {@link QueueAdminRoutes}. */
final class QueueRoutes {
    private static final Duration DEDUPE_TIME_MAX = Duration.ofDays(7);

    private QueueRoutes() {}

    static CompletableFuture<Reply> define(RestCall call) {
        QueueSpec spec = spec(call.text("queue"), call.body());
        boolean ifAbsent = call.flag("ifAbsent");
        return (ifAbsent ? call.queues().declare(spec) : call.queues().define(spec)).thenApply(Reply::created);
    }

    private static QueueSpec spec(String name, Fields json) {
        json.allow(
                "messagesMax",
                "bytesMax",
                "overflow",
                "failuresMax",
                "backoff",
                "handlerTime",
                "timeToLive",
                "keepExpired",
                "deadLetterQueue",
                "holdGroups",
                "dedupeTime",
                "lease");
        QueueSpec named = json.checked("queue", () -> QueueSpec.of(name));
        QueueSpec spec = json.has("deadLetterQueue")
                ? json.checked("deadLetterQueue", () -> named.deadLetterQueue(json.text("deadLetterQueue")))
                : named;
        spec = json.has("messagesMax") ? spec.messagesMax(json.integer("messagesMax", 0, Integer.MAX_VALUE, 0)) : spec;
        spec = json.has("bytesMax") ? spec.bytesMax(json.int64("bytesMax")) : spec;
        spec = json.has("overflow") ? spec.overflow(json.choice("overflow", QueueSpec.Overflow.REFUSE)) : spec;
        spec = json.has("failuresMax") ? spec.failuresMax(json.integer("failuresMax", 0, Integer.MAX_VALUE, 0)) : spec;
        spec = json.has("handlerTime") ? spec.handlerTime(json.seconds("handlerTime", Fields.TIME_MAX)) : spec;
        spec = json.has("dedupeTime") ? spec.dedupeTime(json.seconds("dedupeTime", DEDUPE_TIME_MAX)) : spec;
        spec = json.has("lease") ? spec.withLease(json.positive("lease")) : spec;
        spec = json.has("keepExpired") ? spec.keepingExpired(json.flag("keepExpired")) : spec;
        spec = json.has("holdGroups") ? spec.holdingGroups(json.flag("holdGroups")) : spec;
        spec = json.has("timeToLive") ? spec.timeToLive(json.seconds("timeToLive", Fields.TIME_MAX)) : spec;
        return json.has("backoff")
                ? withBackoff(spec, json.object("backoff").allow("first", "max", "multiplier"))
                : spec;
    }

    private static QueueSpec withBackoff(QueueSpec spec, Fields json) {
        Duration first = json.positiveSeconds("first");
        Duration max = json.positiveSeconds("max");
        if (max.compareTo(first) < 0) {
            throw Problem.invalid(json.path("max"), "must not be less than first");
        }
        return json.checked("multiplier", () -> spec.backoff(first, max, json.number("multiplier")));
    }

    static CompletableFuture<Reply> status(RestCall call) {
        return call.queues()
                .details(call.text("queue"))
                .thenApply(details -> Reply.json(200, json -> write(json, details)));
    }

    private static void write(JsonWriter json, QueueDetails details) {
        writeInfo(json, details.info());
        json.objects(
                "bindings",
                details.bindings(),
                (one, binding) -> one.text("topic", binding.topic()).text("pattern", binding.pattern()));
    }

    static void writeInfo(JsonWriter json, QueueInfo info) {
        json.text("name", info.name())
                .flag("paused", info.paused())
                .count("ready", info.ready())
                .count("delayed", info.delayed())
                .count("held", info.held())
                .count("bytes", info.bytes())
                .seconds("oldestReady", info.oldestReady())
                .count("heldGroups", info.heldGroups())
                .count("consumers", info.consumers())
                .object("settings", settings -> write(settings, info.spec()));
    }

    /** Writes what {@link #spec} reads. */
    private static void write(JsonWriter json, QueueSpec spec) {
        QueueSpec.Backoff backoff = spec.backoff().orElse(QueueSpec.Backoff.DEFAULT);
        json.count("messagesMax", spec.messagesMax())
                .int64("bytesMax", spec.bytesMax())
                .text("overflow", Fields.word(spec.overflow()))
                .count("failuresMax", spec.failuresMax())
                .object(
                        "backoff",
                        one -> one.seconds("first", backoff.first())
                                .seconds("max", backoff.max())
                                .decimal("multiplier", BigDecimal.valueOf(backoff.multiplier())))
                .seconds("handlerTime", spec.handlerTime())
                .seconds("timeToLive", spec.timeToLive().orElse(Duration.ZERO))
                .flag("keepExpired", spec.keepsExpired())
                .textUnlessEmpty("deadLetterQueue", spec.deadLetterQueue())
                .flag("holdGroups", spec.holdsGroups())
                .seconds("dedupeTime", spec.dedupeTime());
        if (spec.lease() != 0) {
            json.int64("lease", spec.lease());
        }
    }

    static CompletableFuture<Reply> delete(RestCall call) {
        String queue = call.text("queue");
        boolean force = call.flag("force");
        CompletableFuture<?> deleted;
        if (call.flag("withDeadLetterQueue")) {
            CompletableFuture<Long> both = call.queues().deleteWithDeadLetterQueue(queue, force);
            deleted = force ? both.exceptionallyCompose(QueueRoutes::partly) : both;
        } else {
            deleted = force
                    ? call.queues().deleteWithMessages(queue).exceptionallyCompose(QueueRoutes::partly)
                    : call.queues().delete(queue);
        }
        return deleted.thenApply(any -> Reply.empty(204));
    }

    /** One write deletes or moves at most 10,000 messages. */
    static CompletableFuture<Long> partly(Throwable failure) {
        return CompletableFuture.failedFuture(
                Futures.cause(failure) instanceof UnavailableException unavailable
                        ? Problem.partly(unavailable)
                        : failure);
    }

    static CompletableFuture<Reply> defineTopic(RestCall call) {
        Unrouted unrouted = call.body().allow("unrouted").choice("unrouted", Unrouted.REPORT);
        return call.queues().defineTopic(call.text("topic"), unrouted).thenApply(any -> Reply.empty(204));
    }

    static CompletableFuture<Reply> bind(RestCall call) {
        call.body().allow();
        String pattern = call.textParameter("pattern").orElse(Binding.ALL);
        String topic = call.text("topic");
        String queue = call.text("queue");
        return call.queues().bind(topic, queue, pattern).thenApply(Reply::created);
    }

    static CompletableFuture<Reply> unbind(RestCall call) {
        return call.textParameter("pattern")
                .map(pattern -> call.queues().unbind(call.text("topic"), call.text("queue"), pattern))
                .orElseGet(() -> call.queues().unbind(call.text("topic"), call.text("queue")))
                .thenApply(any -> Reply.empty(204));
    }

    static CompletableFuture<Reply> sendToQueue(RestCall call) {
        return send(call, Message.to(call.text("queue")));
    }

    static CompletableFuture<Reply> sendToTopic(RestCall call) {
        return send(call, Message.toTopic(call.text("topic")));
    }

    private static CompletableFuture<Reply> send(RestCall call, Message empty) {
        return call.client()
                .txn(Txn.of(Messages.read(empty, call.body())))
                .thenApply(result -> Reply.json(200, json -> Messages.writeSent(json, result.send(0))));
    }

    static CompletableFuture<Reply> settle(RestCall call, Settlement.Kind kind) {
        return call.client()
                .txn(Txn.of(Messages.settlement(call.text("receipt"), kind, call.body())))
                .thenApply(result -> Reply.empty(204));
    }
}
