package io.ratiskv.server.membership;

import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.membership.MembershipRefused.Reason;
import io.ratiskv.server.propose.FormatGate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A {@link Group} that admits only members which can read its log format. A new member receives entries as soon as it
 * starts to catch up, long before it is in the configuration and is polled for its log formats with the others.
 * Therefore no newer format is activated during a membership change, and new members are checked only after the format
 * is frozen.
 */
public final class FormatCheckingGroup implements Group {
    private final Group group;
    private final AddressProbe others;
    private final FormatGate formats;

    public FormatCheckingGroup(Group group, AddressProbe others, FormatGate formats) {
        this.group = group;
        this.others = others;
        this.formats = formats;
    }

    @Override
    public CompletableFuture<Void> change(List<GroupMember> from, List<GroupMember> to) {
        formats.membersChange();
        // Start from a completed stage, so that a synchronous exception also ends the change.
        return CompletableFuture.completedFuture(new ChangePlan(from, to))
                .thenCompose(this::requireReads)
                .thenCompose(all -> group.change(from, to))
                .whenComplete((done, failed) -> formats.membersChanged());
    }

    private CompletableFuture<Void> requireReads(ChangePlan plan) {
        return CompletableFuture.allOf(
                plan.newcomers().stream().map(this::requireReads).toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> requireReads(GroupMember newcomer) {
        return others.identify(newcomer.clientAddress())
                .thenAccept(answer -> requireReads(newcomer, answer, formats.newest()));
    }

    /** @throws MembershipRefused if the member does not read what is in use */
    static void requireReads(GroupMember newcomer, IdentifyResponse answer, int used) {
        int reads = answer.getLogFormatMax();
        if (reads < used) {
            throw new MembershipRefused(
                    Reason.TOO_OLD,
                    "the process at " + newcomer.clientAddress() + " reads log formats up to " + reads
                            + ", and this cluster uses format " + used
                            + ". Start it with the version that the others run, then retry");
        }
    }

    @Override
    public MemberId self() {
        return group.self();
    }

    @Override
    public LogStatus status() {
        return group.status();
    }

    @Override
    public Configuration configuration() {
        return group.configuration();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(MemberId to, Duration atMost) {
        return group.transferLeadership(to, atMost);
    }

    @Override
    public void cancelChange(String why) {
        group.cancelChange(why);
    }

    @Override
    public Optional<Stall> stall() {
        return group.stall();
    }

    @Override
    public long snapshotBytes() {
        return group.snapshotBytes();
    }
}
