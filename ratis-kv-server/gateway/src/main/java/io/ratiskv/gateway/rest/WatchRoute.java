package io.ratiskv.gateway.rest;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Range;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.gateway.call.Budget;
import io.ratiskv.gateway.call.BusyException;
import io.ratiskv.gateway.call.Call;
import io.ratiskv.gateway.etcd.MemberWatch;
import io.ratiskv.gateway.etcd.WatchClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code GET /v1/watch}, a long poll for the changes of a prefix. A response has whole revisions, and the
 * revision up to which it is complete, so the caller keeps the only state and can continue at any gateway.
 *
 * <p>Thread-safe; each poll runs on the event loop of its connection.
 */
final class WatchRoute {
    /** A response ends after the revision with which it reaches one of these limits. */
    private static final int EVENTS_MAX = 1_000;

    private static final int BYTES_MAX = 2 << 20;

    /** An estimate of the objects of an event, beyond its key and value. */
    private static final int EVENT_OVERHEAD_BYTES = 256;

    private final WatchClients watches;

    WatchRoute(WatchClients watches) {
        this.watches = watches;
    }

    CompletableFuture<Reply> serve(RestCall request) {
        Bytes prefix = request.parameter("prefix").orElse(Bytes.EMPTY);
        Optional<Long> after = request.textParameter("after").map(text -> Fields.parseInt64("after", text));
        Duration wait = request.waitParameter();
        Call call = request.transport();
        call.admitLongLived();
        // The read only finds the newest revision, with a key that the permission for the prefix covers.
        Range first = Range.of(KeyRange.key(prefix.isEmpty() ? prefix.next() : prefix));
        return call.resume(request.client().range(first.withKeysOnly())).thenCompose(now -> {
            long start = after.orElse(now.revision());
            if (start > now.revision()) {
                throw Problem.invalid("after", "is greater than the newest revision, " + now.revision());
            }
            return new Poll(call, start, now.revision()).start(KeyRange.prefix(prefix), wait);
        });
    }

    private final class Poll {
        private final Call call;
        /** The newest revision when the request arrived. Only a full response may end before it. */
        private final long newest;

        private final List<Event> events = new ArrayList<>();
        private final CompletableFuture<Reply> result = new CompletableFuture<>();
        private @Nullable MemberWatch watch;
        private long seen;
        private long bytes;
        private boolean isOpen;
        private boolean overdue;

        Poll(Call call, long after, long newest) {
            this.call = call;
            this.seen = after;
            this.newest = newest;
        }

        CompletableFuture<Reply> start(KeyRange keys, Duration wait) {
            WatchClients.Slot slot = watches.acquire(call.caller());
            MemberWatch opened = MemberWatch.open(
                    slot, Watch.of(keys).from(seen + 1).named("gateway"), call, this::told, this::failed);
            watch = opened;
            Runnable close = () -> {
                opened.close();
                slot.close();
            };
            call.onEnd(close);
            call.onStop(this::finish);
            call.afterWait(wait, this::timeOut);
            call.afterWait(wait.plus(Budget.WAIT_MAX), this::giveUp);
            return result.whenComplete((reply, failure) -> close.run());
        }

        private void told(WatchItem item) {
            isOpen = true;
            if (item instanceof WatchItem.Changes changes && !add(changes.events())) {
                finish();
                return;
            }
            seen = Math.max(seen, item.revision());
            boolean isFull = events.size() >= EVENTS_MAX || bytes >= BYTES_MAX;
            if (isFull || (seen >= newest && (overdue || !events.isEmpty()))) {
                finish();
            } else if (seen < newest && item instanceof WatchItem.Progress) {
                requestProgress();
            }
        }

        /** Returns false if there is no memory for the revision, which is then left to the next request. */
        private boolean add(List<Event> revision) {
            long size = revision.stream()
                    .mapToLong(event -> (long) EVENT_OVERHEAD_BYTES
                            + event.key().length()
                            + event.keyValue().value().length())
                    .sum();
            // The events, and their JSON.
            if (call.tryReserve(2 * size)) {
                events.addAll(revision);
                bytes += size;
                return true;
            }
            if (!events.isEmpty()) {
                return false;
            }
            throw call.couldEverReserve(2 * size)
                    ? new BusyException("the gateway has no memory for the changes (gateway.response-bytes)")
                    : new Problem(
                            ProblemType.TOO_LARGE,
                            "the next revision is too large for gateway.response-bytes; list the keys again");
        }

        /** Asks for the member's revision, so that a caller whose keys are quiet does not fall behind a compaction. */
        private void timeOut() {
            overdue = true;
            if (isOpen) {
                requestProgress();
            }
        }

        private void requestProgress() {
            if (watch != null) {
                watch.requestProgress();
            }
        }

        private void giveUp() {
            if (events.isEmpty()) {
                failed(new Problem(ProblemType.UNAVAILABLE, "no member has reported the progress of the watch"));
            } else {
                finish();
            }
        }

        private void failed(Throwable failure) {
            result.completeExceptionally(failure);
        }

        private void finish() {
            if (!result.isDone()) {
                result.complete(Reply.json(
                        200, json -> json.int64("revision", seen).objects("events", events, WatchRoute::write)));
                events.clear();
            }
        }
    }

    private static void write(JsonWriter json, Event event) {
        json.text("type", Fields.word(event.type()));
        if (event.isPut()) {
            KeyRoutes.write(json, event.keyValue());
        } else {
            json.bytes("key", event.key()).int64("revision", event.revision());
            if (event.expired()) {
                json.flag("expired", true);
            }
        }
    }
}
