package io.ratiskv.server.transport.auth;

import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.propose.WriteBatcher;
import io.ratiskv.server.propose.WriteReply;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the first user of a cluster that is secured from its start. The first leader enables permission checks and
 * creates the user {@code admin} without a password, so the holder of the CA for client certificates is the first
 * administrator.
 *
 * <p>Thread: {@link #check} runs on {@code timer}.
 */
public final class FirstUser {
    private static final Logger LOG = LoggerFactory.getLogger(FirstUser.class);
    private static final long DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final BooleanSupplier beginning;
    private final BooleanSupplier open;
    private final Supplier<LogStatus> status;
    private final WriteBatcher writes;
    private boolean warned;

    /**
     * @param beginning whether this cluster is still waiting for its first user
     * @param open whether it has data but no users, in which case none is created
     */
    public FirstUser(BooleanSupplier beginning, BooleanSupplier open, Supplier<LogStatus> status, WriteBatcher writes) {
        this.beginning = beginning;
        this.open = open;
        this.status = status;
        this.writes = writes;
    }

    /** Proposes the first user if this member is the leader and there is no user yet. Idempotent. */
    public void check() {
        if (!status.get().leaderReady()) {
            return;
        }
        if (!warned && open.getAsBoolean()) {
            warned = true;
            LOG.warn("This cluster has data and no users: every client with a certificate can read and change"
                    + " everything. Add an administrator with a member's certificate, then run 'kvctl security"
                    + " require'.");
        }
        if (beginning.getAsBoolean()) {
            Command begin = Command.newBuilder()
                    .setUser(Permissions.MEMBER)
                    .setAccess(AccessRequest.newBuilder().setBegin(true))
                    .build();
            writes.submit(begin, System.nanoTime() + DEADLINE_NANOS, new Outcome());
        }
    }

    /** Only logs the outcome; the next check retries if necessary. */
    private static final class Outcome implements WriteReply {
        @Override
        public void answered(byte[] response) {
            LOG.info("This cluster starts secured: its first user is admin, who authenticates by certificate.");
        }

        @Override
        public void refused(Refusal refusal) {
            LOG.debug("The first user has not been created yet: {}", refusal.message());
        }
    }
}
