package io.ratiskv.server.raft.workaround;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * The signal for which a log appender waits between two rounds.
 *
 * <p>Ratis 3.3.1 loses a signal that arrives while no thread is waiting. An entry that is appended after the appender
 * has checked the log and before it waits would be sent only with the next heartbeat or signal. This class retains the
 * signal.
 *
 * <p>Test: {@code WakeupsTest}. Can go when Ratis retains signals.
 *
 * <p>Thread: one waits, any signals.
 */
public final class Wakeups extends AwaitForSignal {
    private final Semaphore signals = new Semaphore(0);

    public Wakeups(Object name) {
        super(name);
    }

    @Override
    public void await() throws InterruptedException {
        signals.acquire();
        signals.drainPermits();
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        boolean signalled = signals.tryAcquire(time, unit);
        // One round handles all signals so far.
        signals.drainPermits();
        return signalled;
    }

    @Override
    public void signal() {
        if (signals.availablePermits() == 0) {
            signals.release();
        }
    }
}
