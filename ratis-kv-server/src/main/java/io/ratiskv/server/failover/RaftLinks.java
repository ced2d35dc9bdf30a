package io.ratiskv.server.failover;

import io.ratiskv.protocol.tls.CertificateSet;
import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.tls.MemberTls;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reopens Raft connections, one member at a time, when their TLS state must change: after certificates were replaced,
 * after another member's certificate was revoked, and while TLS is being enabled on a running cluster.
 *
 * <p>During that migration, Raft uses TLS unless another member is known to lack it, and plaintext otherwise; members
 * with certificates accept both. Ratis can use only one kind for all its connections. The peer connections to the
 * client ports show which members support TLS, because they try it first.
 *
 * <p>A working connection is closed only after the same leader has had responses from all members for a few seconds.
 * While a member restarts, the leader or its successor may need every other connection for a majority, and closing one
 * can leave the cluster without a leader for ten seconds.
 *
 * <p>Thread: {@link #check} runs on {@code timer}. Reconnections run on the executor, because they may take seconds.
 */
public final class RaftLinks {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLinks.class);

    /** The number of consecutive checks that must find the cluster stable before each reconnection. */
    private static final int CALM_CHECKS = 3;

    /** Raft's connections to the other members. */
    public interface Raft {
        /** Sets whether new connections use TLS. */
        void dialWithTls(boolean with);

        /** Closes and reopens the connection to the member with this Raft id. May block for seconds. */
        void reconnect(String raftId);
    }

    private final Leadership leadership;
    private final MemberTls tls;
    private final Function<Peer, Optional<Boolean>> secure;
    private final Raft raft;
    private final BooleanSupplier allAnswer;
    private final Executor executor;
    private final AtomicBoolean reconnecting = new AtomicBoolean();
    private final Queue<Peer> due = new ArrayDeque<>();
    /** Whether one of the due connections no longer works, or must no longer be used. */
    private boolean urgent;

    private int calmChecks;
    private long term;
    private CertificateSet certificates;
    private int revokedMembers;
    private boolean withTls;

    /**
     * @param secure whether the peer connection to a member uses TLS; empty if there is none
     * @param allAnswer whether this member is not the leader, or all its followers have responded recently
     */
    public RaftLinks(
            Leadership leadership,
            MemberTls tls,
            Function<Peer, Optional<Boolean>> secure,
            Raft raft,
            BooleanSupplier allAnswer,
            Executor executor) {
        this.leadership = leadership;
        this.tls = tls;
        this.secure = secure;
        this.raft = raft;
        this.allAnswer = allAnswer;
        this.executor = executor;
        this.certificates = tls.certificates().current();
        // The mode in which Raft started, before it was known whether permissions are required.
        this.withTls = !tls.plaintextIsSet();
    }

    /** Called every second. */
    public void check() {
        List<Peer> others = others();
        CertificateSet now = tls.certificates().current();
        int revoked = tls.check().revokedMembers();
        if (now != certificates || revoked != revokedMembers) {
            renew(others, revoked != revokedMembers);
            certificates = now;
            revokedMembers = revoked;
        }
        choose(others);
        reconnectNext(others);
    }

    private void choose(List<Peer> others) {
        List<Peer> plain = others.stream()
                .filter(peer -> secure.apply(peer).equals(Optional.of(false)))
                .toList();
        boolean anySecure = others.stream().anyMatch(peer -> secure.apply(peer).equals(Optional.of(true)));
        boolean choice = !tls.acceptsPlaintext() || (plain.isEmpty() && (anySecure || withTls));
        if (choice != withTls) {
            withTls = choice;
            raft.dialWithTls(choice);
            LOG.info(
                    choice
                            ? "Raft uses TLS from now on."
                            : "Raft uses plain connections: not every other member has TLS.");
            // Existing TLS connections are kept while another member lacks TLS.
            renew(choice ? others : plain, !choice || !tls.acceptsPlaintext());
        }
    }

    private void renew(List<Peer> peers, boolean atOnce) {
        urgent |= atOnce;
        due.removeAll(peers);
        due.addAll(peers);
    }

    private void reconnectNext(List<Peer> others) {
        urgent &= !due.isEmpty();
        calmChecks = isCalm(others) ? calmChecks + 1 : 0;
        if (due.isEmpty() || !(urgent || calmChecks >= CALM_CHECKS) || !reconnecting.compareAndSet(false, true)) {
            return;
        }
        calmChecks = 0;
        Peer next = due.remove();
        executor.execute(() -> {
            try {
                raft.reconnect(next.memberId());
            } finally {
                reconnecting.set(false);
            }
        });
    }

    /** A member that is stopping has already closed its peer connections, even if it has just responded to Raft. */
    private boolean isCalm(List<Peer> others) {
        LogStatus status = leadership.status();
        boolean sameTerm = status.term() == term;
        term = status.term();
        return sameTerm
                && status.leaderId() != null
                && !reconnecting.get()
                && allAnswer.getAsBoolean()
                && (status.role() != LogStatus.Role.LEADER
                        || others.stream().allMatch(peer -> secure.apply(peer).isPresent()));
    }

    private List<Peer> others() {
        Voters voters = leadership.voters();
        return voters.current().stream()
                .filter(peer -> !peer.memberId().equals(voters.self()))
                .toList();
    }
}
