package io.ratiskv.gateway.rest;

import io.ratiskv.client.AsyncQueues;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueuedMessage;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Serves the routes with which an operator lists, inspects, pauses, purges and redrives queues. */
final class QueueAdminRoutes {
    /** The name of the last queue of the previous page. */
    private static final Pattern NAME_CURSOR = Pattern.compile("(?:[0-9a-f][0-9a-f]){1,255}");

    private QueueAdminRoutes() {}

    static CompletableFuture<Reply> list(RestCall call) {
        int limit = call.limit();
        String after = call.textParameter("cursor").map(QueueAdminRoutes::name).orElse("");
        return call.listInTurn(() -> call.queues()
                .list(after, limit + 1)
                .thenApply(found -> Reply.json(200, json -> {
                    List<QueueInfo> page = found.subList(0, Math.min(limit, found.size()));
                    json.objects("queues", page, QueueRoutes::writeInfo);
                    if (found.size() > limit) {
                        json.text(
                                "cursor",
                                HexFormat.of()
                                        .formatHex(Bytes.of(page.get(limit - 1).name())
                                                .toArray()));
                    }
                })));
    }

    private static String name(String cursor) {
        if (!NAME_CURSOR.matcher(cursor).matches()) {
            throw Problem.invalid("cursor", "is not from a page of queues");
        }
        return UrlText.text("cursor", Bytes.of(HexFormat.of().parseHex(cursor)));
    }

    static CompletableFuture<Reply> peek(RestCall call) {
        String queue = call.text("queue");
        int limit = call.limit();
        long after = call.textParameter("cursor")
                .map(cursor -> Fields.parseInt64("cursor", cursor))
                .orElse(0L);
        AsyncQueues queues = call.queues();
        return call.listInTurn(() -> queues.peek(queue, after, limit)
                .thenCompose(page -> page.isEmpty()
                        ? CompletableFuture.completedFuture(page(page, false))
                        // Large messages shorten a page, so its length does not say whether more follow.
                        : queues.peek(queue, last(page), 1).thenApply(next -> page(page, !next.isEmpty()))));
    }

    private static long last(List<QueuedMessage> page) {
        return page.get(page.size() - 1).id();
    }

    private static Reply page(List<QueuedMessage> messages, boolean more) {
        return Reply.json(200, json -> {
            json.objects("messages", messages, Messages::writeQueued);
            if (more) {
                json.int64("cursor", last(messages));
            }
        });
    }

    static CompletableFuture<Reply> pause(RestCall call) {
        call.body().allow();
        return call.queues().pause(call.text("queue")).thenApply(done -> Reply.empty(204));
    }

    static CompletableFuture<Reply> resume(RestCall call) {
        call.body().allow();
        return call.queues().resume(call.text("queue")).thenApply(done -> Reply.empty(204));
    }

    static CompletableFuture<Reply> purge(RestCall call) {
        String queue = call.text("queue");
        return oneOrAll(
                call, id -> call.queues().purge(queue, id), () -> call.queues().purge(queue));
    }

    static CompletableFuture<Reply> redrive(RestCall call) {
        String queue = call.text("queue");
        return oneOrAll(
                call,
                id -> call.queues().redrive(queue, id),
                () -> call.queues().redrive(queue));
    }

    private static CompletableFuture<Reply> oneOrAll(
            RestCall call, Function<Long, CompletableFuture<Boolean>> one, Supplier<CompletableFuture<Long>> all) {
        Fields json = call.body().allow("id");
        CompletableFuture<Long> changed = json.has("id")
                ? one.apply(json.positive("id")).thenApply(found -> found ? 1L : 0L)
                : all.get().exceptionallyCompose(QueueRoutes::partly);
        return changed.thenApply(count -> Reply.json(200, out -> out.count("messages", count)));
    }
}
