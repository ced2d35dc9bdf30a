package io.ratiskv.server.raft.direct;

import io.ratiskv.protocol.platform.Threads;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a connection to a follower, and reconnects whenever it closes.
 *
 * <p>Thread: any. The link's own thread connects and uses the connection.
 */
public final class FollowerLink implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerLink.class);
    private static final long PAUSE_MILLIS = 1_000;

    /** The backoff after an unusable connection. */
    private static final long USELESS_PAUSE_MILLIS = 30_000;

    private final Purpose purpose;
    private final Supplier<RaftPeer> follower;
    private final Dialer dialer;
    private final int silenceMillisMax;
    private final Use use;
    private final AtomicBoolean started = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable FollowerConnection current;

    /** What is done with a connection, on the thread of the link. */
    @FunctionalInterface
    public interface Use {
        /** Runs until the connection closes or becomes unusable. */
        void run(FollowerConnection connection) throws IOException, InterruptedException;
    }

    /**
     * @param follower supplies the address before each connection attempt
     * @param silenceMillisMax a connection is closed after this long without a response
     */
    public FollowerLink(Purpose purpose, Supplier<RaftPeer> follower, Dialer dialer, int silenceMillisMax, Use use) {
        this.purpose = purpose;
        this.follower = follower;
        this.dialer = dialer;
        this.silenceMillisMax = silenceMillisMax;
        this.use = use;
    }

    /** Does nothing if it was started before. */
    public void start() {
        if (started.compareAndSet(false, true)) {
            Threads.named(name()).newThread(this::keep).start();
        }
    }

    /**
     * Returns immediately, and makes pending reads and writes fail. A connection attempt in progress ends by itself.
     */
    @Override
    public void close() {
        closed.countDown();
        FollowerConnection last = current;
        if (last != null) {
            last.close();
        }
    }

    private String name() {
        return purpose + " to " + follower.get().getId();
    }

    private void keep() {
        try {
            boolean end = closed.getCount() == 0;
            while (!end) {
                end = closed.await(useOne(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            LOG.warn("{}: unexpectedly interrupted, falling back to gRPC", name());
        }
    }

    /** Returns for how long to pause then. */
    private long useOne() throws InterruptedException {
        FollowerConnection made;
        try {
            made = dialer.dial(follower.get(), purpose, silenceMillisMax);
        } catch (ProtocolException e) {
            LOG.debug("{}: left to gRPC for now", name(), e);
            return USELESS_PAUSE_MILLIS;
        } catch (IOException | RuntimeException e) {
            LOG.debug("{}: no connection", name(), e);
            return PAUSE_MILLIS;
        }
        try (made) {
            current = made;
            // Checked after publishing the connection, so that either close() sees the connection or this thread sees
            // the close.
            if (closed.getCount() > 0) {
                LOG.info("{}: connected", name());
                use.run(made);
            }
        } catch (IOException e) {
            if (closed.getCount() > 0) {
                LOG.info("{}: connection lost, falling back to gRPC: {}", name(), e.toString());
            }
        } catch (RuntimeException e) {
            if (closed.getCount() > 0) {
                LOG.warn("{}: connection abandoned, falling back to gRPC", name(), e);
            }
        }
        return made.isAnswered() ? PAUSE_MILLIS : USELESS_PAUSE_MILLIS;
    }
}
