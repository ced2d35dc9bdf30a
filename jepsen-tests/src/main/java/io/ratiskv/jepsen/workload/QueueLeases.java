package io.ratiskv.jepsen.workload;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Lease;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Detects when clients could not keep their consumers alive. The consumers' leases are not exposed, so each client also
 * holds a lease with half their TTL, which expires before they do.
 */
final class QueueLeases {
    private static final Duration TTL = Duration.ofSeconds(5);
    private static final long ASK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final QueueWorkload workload;

    QueueLeases(QueueWorkload workload) {
        this.workload = workload;
    }

    /** The lease of one client. Thread: one, but for the listener. */
    private static final class Kept {
        private final KvClient client;
        private @Nullable Lease lease;
        private volatile boolean lost;

        Kept(KvClient client) {
            this.client = client;
        }

        /** Returns whether it has been valid since the previous check. */
        boolean hasLived() {
            Lease known = lease;
            boolean lived = known != null && !lost && known.state() != Lease.State.LOST;
            lost = false;
            return lived;
        }

        void renew() {
            Lease known = lease;
            if (known != null && known.state() != Lease.State.LOST) {
                return;
            }
            try {
                Lease granted = client.leases().grant(TTL);
                granted.onStateAtOnce(state -> {
                    if (state == Lease.State.LOST) {
                        lost = true;
                    }
                });
                lease = granted;
            } catch (KvException e) {
                // No member is responding, so the lease stays lost.
                lost = true;
            }
        }
    }

    /** Asks all clients until it is over. */
    void watch() {
        List<Kept> all = new ArrayList<>();
        workload.setup.clients().forEach(client -> all.add(new Kept(client)));
        RecordedWorkload<QueueRequest, QueueResponse>.Session session = workload.newSession();
        while (!workload.isOver()) {
            session.call("leases", new QueueRequest.CheckLeases(), () -> new QueueResponse.Alive(haveLived(all)));
            all.forEach(Kept::renew);
            LockSupport.parkNanos(ASK_NANOS);
        }
        all.forEach(kept -> {
            if (kept.lease != null) {
                kept.lease.close();
            }
        });
    }

    private static boolean haveLived(List<Kept> all) {
        // Check every client, because each check covers the time since that client's previous one.
        return all.stream().filter(kept -> !kept.hasLived()).toList().isEmpty();
    }
}
