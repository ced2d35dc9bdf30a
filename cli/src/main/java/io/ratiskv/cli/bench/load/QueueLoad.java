package io.ratiskv.cli.bench.load;

import io.ratiskv.cli.bench.load.Target.Consumers;
import io.ratiskv.cli.bench.load.Target.MessageQueue;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The queue workload. An operation completes when the store has confirmed the message and a consumer has acknowledged
 * it. Each message carries its lane and a sequence number, so that a duplicate or late message is not mistaken for the
 * lane's next one.
 */
final class QueueLoad implements Operation, AutoCloseable {
    /** More consumers add no throughput, because each can hold several messages. */
    private static final int CONSUMERS_MAX = 16;

    private static final int PREFETCH_MAX = 1_000;

    /** The body starts with the lane and the sequence number. */
    private static final int HEAD_BYTES = Integer.BYTES + Long.BYTES;

    private final Data data;
    private final AtomicLong numbers = new AtomicLong();
    /** The message in flight in each lane. */
    private final AtomicReferenceArray<@Nullable Message> inFlight;

    private @Nullable MessageQueue queue;

    private record Message(long number, CompletableFuture<Boolean> settled) {}

    private QueueLoad(Data data, int outstanding) {
        this.data = data;
        this.inFlight = new AtomicReferenceArray<>(outstanding);
    }

    /** Returns when the consumers are ready. Their combined prefetch covers all messages in flight. */
    static QueueLoad open(Target target, Data data, int outstanding) {
        QueueLoad load = new QueueLoad(data, outstanding);
        load.queue = target.openQueue(consumers(outstanding), load::settled).join();
        return load;
    }

    static Consumers consumers(int outstanding) {
        int count = Math.min(CONSUMERS_MAX, outstanding);
        return new Consumers(count, Math.min(PREFETCH_MAX, (outstanding + count - 1) / count));
    }

    private void settled(byte[] body) {
        ByteBuffer head = ByteBuffer.wrap(body);
        int lane = head.getInt();
        long number = head.getLong();
        Message message = inFlight.get(lane);
        if (message != null && message.number == number) {
            message.settled.complete(true);
        }
    }

    @Override
    public CompletableFuture<?> issue(Lane lane) {
        MessageQueue open = queue;
        if (open == null) {
            throw new IllegalStateException("the queue is not open");
        }
        Message message = new Message(numbers.incrementAndGet(), new CompletableFuture<>());
        inFlight.set(lane.number(), message);
        byte[] body =
                Arrays.copyOf(data.value(lane.random().nextInt(data.values())), Math.max(HEAD_BYTES, data.valueSize()));
        ByteBuffer.wrap(body).putInt(lane.number()).putLong(message.number);
        // A message that could not be sent is not awaited.
        return open.send(lane.number(), body).thenCompose(sent -> message.settled);
    }

    @Override
    public void close() {
        MessageQueue open = queue;
        if (open != null) {
            try {
                open.close();
            } catch (Exception late) {
                throw new IllegalStateException("closing the queue failed", late);
            }
        }
    }
}
