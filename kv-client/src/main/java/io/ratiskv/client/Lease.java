package io.ratiskv.client;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A lease that this client keeps alive, by renewing it after each third of its time to live.
 *
 * <p>The client uses its own monotonic clock to compute how long the store is guaranteed to keep the lease: for the
 * time to live from when it sent the last successful request, less one millisecond for the resolution of the store's
 * clock.
 *
 * <p>A fifth of the time to live before that point, the lease becomes {@link State#AT_RISK}, and work that must not
 * outlive it should stop. At that point it becomes {@link State#LOST}, even if the store still has it, because another
 * client may now acquire whatever the lease protected. A lease at risk becomes {@link State#ALIVE} again when a renewal
 * succeeds. A lost lease stays lost.
 */
public interface Lease extends AutoCloseable {
    /** The state of a lease as this client knows it. */
    enum State {
        /** The lease is valid. */
        ALIVE,
        /** The lease is still valid, but will be lost soon unless a renewal succeeds. */
        AT_RISK,
        /** The lease has expired or was revoked, or may have. This state is final. */
        LOST,
        /** The application has closed or abandoned the lease, or closed its client. This state is final. */
        CLOSED
    }

    /** Whether work relies on a lease while its client closes; see {@link #onClientClose}. */
    enum Use {
        /** No work relies on the lease, so the client revokes it. */
        NONE,
        /** Another thread works under the lease. The client renews the lease, and waits for that work to end. */
        ENDING,
        /** Work may rely on the lease, but waiting for it would not help. The client lets the lease expire. */
        INDEFINITE
    }

    /** A lease is at risk during the last {@code 1 / AT_RISK_FRACTION} of its time to live. */
    int AT_RISK_FRACTION = 5;

    /** Returns the id, which {@link Put#withLease} takes. */
    long id();

    /** Returns the granted time to live. */
    Duration ttl();

    /** Returns the current state. */
    State state();

    /** Returns how much longer the lease is guaranteed to be valid; zero once it is lost or closed. */
    Duration remaining();

    /**
     * Registers a listener that receives the current state and then every change, in order and one at a time, on the
     * client's executor.
     */
    void onState(Consumer<State> listener);

    /**
     * Like {@link #onState}, but the listener runs before those listeners and on the thread that detected the change,
     * usually the client's timer. Use it for urgent actions, such as interrupting a thread that works under the lease.
     * The listener must not block or call the client, because that would delay all leases of the client.
     */
    default void onStateAtOnce(Consumer<State> listener) {
        onState(listener);
    }

    /**
     * Keeps {@link KvClient#close} from revoking the lease while work relies on it, as locks and the other recipes do.
     * After the state has become {@link State#CLOSED}, the closing thread calls {@code use} repeatedly, until the
     * result is {@link Use#NONE} or it stops waiting. A lease that is still in use then expires after its time to live.
     * The function must not block, and replaces an earlier one.
     */
    default void onClientClose(Supplier<Use> use) {}

    /**
     * Makes the lease {@link State#LOST} if it has no keys, for example because an operator has deleted them. Call this
     * after attaching a key. The client checks for keys after each renewal, with one read for many leases.
     */
    default void requireKeys() {}

    /**
     * Revokes the lease, which deletes its keys immediately. The caller waits for at most two seconds, and not at all
     * if it is interrupted. The client then keeps retrying in the background. If the revocation fails, the keys are
     * deleted when the lease expires.
     */
    @Override
    void close();

    /** Stops renewing the lease without revoking it. */
    void abandon();
}
