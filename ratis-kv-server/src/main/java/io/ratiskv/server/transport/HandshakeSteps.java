package io.ratiskv.server.transport;

import io.netty.channel.Channel;
import io.ratiskv.server.runtime.Threads;
import java.util.Comparator;
import java.util.concurrent.Executor;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Does what is slow in handshakes on one thread: a millisecond or two of each. Handshakes that have begun go first, then the
 * newest connection.
 *
 * <p>After a fail-over thousands of clients come at once, and each gives up after two seconds. If they had their turns, all would
 * leave before they are through, and come again, for ever (seen with 2,500). For those who have left nothing is done.
 *
 * <p>Thread: any.
 */
final class HandshakeSteps implements AutoCloseable {
    private record Step(boolean begins, long number, Runnable work) implements Runnable, Comparable<Step> {
        private static final Comparator<Step> ORDER =
                Comparator.comparing(Step::begins).thenComparing(Step::number, Comparator.reverseOrder());

        @Override
        public void run() {
            work.run();
        }

        @Override
        public int compareTo(Step other) {
            return ORDER.compare(this, other);
        }
    }

    /** Each open connection has one at most. */
    private final PriorityBlockingQueue<Runnable> waiting = new PriorityBlockingQueue<>();

    private final ThreadPoolExecutor thread =
            new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, waiting, Threads.named("tls"));
    private final AtomicLong steps = new AtomicLong();

    /** For the handshake of this connection. */
    Executor of(Channel channel) {
        AtomicReference<@Nullable Step> last = new AtomicReference<>();
        channel.closeFuture().addListener(closed -> {
            Step undone = last.get();
            if (undone != null) {
                waiting.remove(undone);
            }
        });
        return work -> {
            Step step = new Step(last.get() == null, steps.incrementAndGet(), work);
            last.set(step);
            thread.execute(step);
        };
    }

    /** Handshakes that wait for their turn. */
    int waiting() {
        return waiting.size();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
