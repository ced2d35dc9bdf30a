package io.ratiskv.server.membership;

import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.command.LogFormats;
import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.propose.FormatGate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Polls the other members for the log formats that they support, so that the leader proposes a new format only when all
 * of them can read it. Polling continues until the new format is in use, because a member may be restarted with an
 * older version. Members that are being added enter the configuration too late for this;
 * {@link io.ratiskv.server.membership.FormatCheckingGroup} checks them.
 *
 * <p>Thread: {@link #check} runs on {@code timer}; responses are handled on the network threads.
 */
public final class MemberFormats {
    private final Leadership leadership;
    private final Function<Peer, CompletableFuture<Integer>> formatOf;
    private final FormatGate gate;
    private final int own;

    /**
     * @param formatOf asks a member for the newest format that it supports; fails if it does not respond
     * @param formats the formats that this member supports
     */
    public MemberFormats(
            Leadership leadership,
            Function<Peer, CompletableFuture<Integer>> formatOf,
            FormatGate gate,
            LogFormats formats) {
        this.leadership = leadership;
        this.formatOf = formatOf;
        this.gate = gate;
        this.own = formats.newest();
    }

    /** Polls the other members if this member is the leader and a newer format could be used. */
    public void check() {
        if (gate.settled()) {
            return;
        }
        int changes = gate.changes();
        if (!leadership.status().leaderReady()) {
            gate.nobodyIsAsked();
            return;
        }
        Voters voters = leadership.voters();
        List<CompletableFuture<Integer>> answers = Stream.concat(voters.current().stream(), voters.previous().stream())
                .distinct()
                .filter(peer -> !peer.memberId().equals(voters.self()))
                .map(peer -> formatOf.apply(peer).exceptionally(silent -> LogFormat.WRITTEN_MIN))
                .toList();
        CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenRun(() -> gate.everybodyReads(
                        answers.stream().mapToInt(CompletableFuture::join).reduce(own, Math::min), changes));
    }
}
