package io.ratiskv.client.internal.access;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.AccessException;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.internal.cluster.BlockingCalls;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.codec.KeyRpcs;
import io.ratiskv.client.internal.local.KnownGrants;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Keeps the user's grants, which it requests in the background. A write that relies on them names their revision, so
 * the leader never denies it because they are outdated.
 */
public final class GrantsCache implements KnownGrants {
    /** How often it asks while the grants are unknown or insufficient. */
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private record State(Optional<OwnGrants> grants, long askAgainNanos) {}

    private final Cluster cluster;
    private final CallOptions options;
    private final AtomicReference<State> state;

    public GrantsCache(Cluster cluster, CallOptions options) {
        this.cluster = cluster;
        this.options = options;
        this.state = new AtomicReference<>(unknown());
    }

    private State unknown() {
        return new State(Optional.empty(), cluster.scheduler().nanoTime());
    }

    @Override
    public Optional<Reader> readerOf(List<KeyRange> keys) {
        State known = requireNonNull(state.get());
        Optional<OwnGrants> sufficient = known.grants()
                .filter(own -> keys.stream().allMatch(range -> own.include(Grant.of(Grant.Verb.READ, range))));
        if (sufficient.isEmpty()) {
            askIfDue(known);
        }
        return sufficient.map(own -> txn -> txn(txn, own));
    }

    private void askIfDue(State known) {
        long now = cluster.scheduler().nanoTime();
        long next = now + INTERVAL.toNanos();
        if (now - known.askAgainNanos() >= 0 && state.compareAndSet(known, new State(known.grants(), next))) {
            // After a failure, the recipes do without their shortcut.
            cluster.call(OwnGrants.query().optional(), options)
                    .thenAccept(response -> state.set(new State(OwnGrants.of(response), next)));
        }
    }

    private Optional<TxnResult> txn(Txn txn, OwnGrants assumed) {
        try {
            return Optional.of(
                    BlockingCalls.await(cluster.call(KeyRpcs.txnAtAccessRevision(txn, assumed.revision()), options)));
        } catch (AccessException | PermissionDeniedException changed) {
            // A denial concerns other keys, which the next attempt reports, or follows a change that was in flight.
            state.updateAndGet(known -> known.grants().filter(assumed::equals).isPresent() ? unknown() : known);
            return Optional.empty();
        }
    }
}
