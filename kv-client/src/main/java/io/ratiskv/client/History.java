package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The identity of a cluster's history, and what the cluster has kept of earlier ones. A history is the sequence of
 * writes since the cluster was founded, restored, promoted or salvaged. A revision identifies a write only together
 * with the id of its history.
 *
 * @param id empty if the member does not know it
 * @param gaps the restores that this history descends from, oldest first; at most the latest 256
 * @param upgraded whether a release without history ids has founded or restored the cluster. Such a release records no
 *     gaps
 * @param acceptance whether an operator has accepted the latest restore
 */
public record History(String id, List<Gap> gaps, boolean upgraded, Acceptance acceptance) {
    /** The history of a member that does not report one. */
    public static final History UNKNOWN = new History("", List.of(), true, Acceptance.ACCEPTED);

    private static final int GAPS_MAX = 256;

    /** Copies the list. */
    public History {
        requireNonNull(id, "id");
        requireNonNull(acceptance, "acceptance");
        gaps = List.copyOf(gaps);
    }

    /** Whether an operator has checked the effects of the latest restore; see {@link Admin#acceptRestore}. */
    public enum Acceptance {
        /** It is accepted, or no restore is recorded. */
        ACCEPTED,
        /** It is not yet accepted, but the cluster runs normally. */
        PENDING,
        /** Until it is accepted, no queue delivers messages, and outboxes relay none. */
        PAUSED
    }

    /**
     * What a restore, a promotion or a salvage has kept of an earlier history. The later writes of that history are
     * lost.
     *
     * @param historyId the earlier history; empty if its state had a log format below 7
     * @param clusterId the name that the cluster had then
     * @param lastRevision the last revision that was kept
     * @param lastWrite the leader's clock at the last write that was kept, if it is known
     * @param resumed the leader's clock at the start of the next history; empty until that has had a leader
     * @param lastLeaseId the ids that the next history chooses for leases are greater; 0 until it has had a leader
     */
    public record Gap(
            String historyId,
            String clusterId,
            long lastRevision,
            Optional<Instant> lastWrite,
            Optional<Instant> resumed,
            long lastLeaseId) {}

    /** Whether a store contains a write. */
    public enum Containment {
        /** The write is part of this history. Later writes may have changed or deleted its keys. */
        KEPT,
        /** The write lies in a gap, or belongs to a history that this one does not descend from. */
        LOST,
        /** An id that is needed for the answer was never recorded. */
        UNKNOWN
    }

    /**
     * Returns whether this history contains a write that was acknowledged at {@code revision} of the history {@code
     * historyId}. The answer is never {@code KEPT} or {@code LOST} by guess.
     *
     * @param historyId the {@link #id} at the time of the write; empty if it was not known
     */
    public Containment contains(String historyId, long revision) {
        if (historyId.isEmpty()) {
            return Containment.UNKNOWN;
        }
        if (historyId.equals(id)) {
            return Containment.KEPT;
        }
        for (Gap gap : gaps) {
            if (gap.historyId().equals(historyId)) {
                return revision <= gap.lastRevision() ? Containment.KEPT : Containment.LOST;
            }
        }
        boolean mayBeUnnamedAncestor =
                gaps.stream().anyMatch(gap -> gap.historyId().isEmpty() && revision <= gap.lastRevision());
        boolean mayBeForgottenAncestor =
                gaps.size() >= GAPS_MAX && revision <= gaps.get(0).lastRevision();
        return id.isEmpty() || upgraded || mayBeUnnamedAncestor || mayBeForgottenAncestor
                ? Containment.UNKNOWN
                : Containment.LOST;
    }

    /** Returns the gap that the last restore has left; empty if none is recorded. */
    public Optional<Gap> latestGap() {
        return gaps.isEmpty() ? Optional.empty() : Optional.of(gaps.get(gaps.size() - 1));
    }

    /**
     * Returns whether a revision of this store, such as the {@linkplain KeyValue#modRevision last change} of a key, was
     * written before the latest gap. Later changes of such a key may have been lost. False if no gap is recorded.
     */
    public boolean precedesLatestGap(long revision) {
        return latestGap().filter(gap -> revision <= gap.lastRevision()).isPresent();
    }
}
