package io.ratiskv.server.compare;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.KnownDifference;
import io.ratiskv.protocol.KnownDifference.Subject;
import io.ratiskv.protocol.RowDigest;
import io.ratiskv.protocol.RowDigestRequest;
import io.ratiskv.server.apply.ComparableRows;
import io.ratiskv.server.compare.Findings.Pass;
import io.ratiskv.server.config.CompareConfig;
import io.ratiskv.server.consensus.MemberId;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leads the members through their rows, one slice at a time. For each slice it chooses an entry that all are about to
 * apply, or have just applied if the log is idle, and compares their digests of the rows after that entry. While rows
 * are known to differ, every second slice repeats such a comparison.
 *
 * <p>Thread: {@code compare}, on the leader.
 */
final class RowComparison {
    private static final Logger LOG = LoggerFactory.getLogger(RowComparison.class);

    /** A slice is requested in one round and collected in the next. */
    private static final long SLICE_SECONDS = 2 * MemberComparison.ROUND_INTERVAL.toSeconds();

    /** How far ahead the entry is chosen, so that the request arrives before it. */
    private static final Duration LEAD = Duration.ofMillis(500);

    /** The entry may never come, because the writes have stopped. */
    static final Duration ENTRY_WAIT_MAX = Duration.ofSeconds(5);

    private static final Duration READ_WAIT_MAX = Duration.ofMinutes(1);

    /** How long a pass waits for a member, for example during its restart, before it continues without it. */
    static final Duration MEMBER_WAIT_MAX = Duration.ofMinutes(10);

    /** Slices double at this interval of a pass, so that it ends even if rows are appended faster than it reads. */
    static final Duration DOUBLING = Duration.ofHours(6);

    private static final int DOUBLINGS_MAX = 5;

    private static final Comparator<ByteString> POSITIONS = ByteString.unsignedLexicographicalComparator();

    /**
     * The leader's state in one round.
     *
     * @param members those that responded and compute the same digests as the leader
     */
    record Round(long term, long number, long appliedIndex, long revision, Set<String> members) {}

    /** @param repeated the difference that it examines again; null if it belongs to the pass */
    private record Slice(
            RowDigestRequest request,
            Set<String> members,
            long requestedNanos,
            @Nullable Difference repeated,
            Map<String, RowDigest> digests) {}

    private final CompareConfig config;
    private final Findings findings;
    private final LongSupplier nanoTime;
    private @Nullable Slice slice;
    private long slices;
    private long previousIndex;
    private long previousNanos;
    private long advancedNanos;

    /** Create one for each term of leadership. */
    RowComparison(CompareConfig config, Findings findings, LongSupplier nanoTime, long appliedIndex) {
        this.config = config;
        this.findings = findings;
        this.nanoTime = nanoTime;
        this.previousIndex = appliedIndex;
        this.previousNanos = nanoTime.getAsLong();
        this.advancedNanos = previousNanos;
    }

    /** Returns what to ask the members in this round, if anything. */
    Optional<RowDigestRequest> request(Round round) {
        long now = nanoTime.getAsLong();
        double entriesPerNano = (double) (round.appliedIndex() - previousIndex) / Math.max(1, now - previousNanos);
        previousIndex = round.appliedIndex();
        previousNanos = now;
        if (slice == null && round.members().size() > 1 && round.appliedIndex() > 0) {
            slice = next(round, round.appliedIndex() + (long) (entriesPerNano * LEAD.toNanos()));
        }
        return Optional.ofNullable(slice).map(Slice::request);
    }

    private @Nullable Slice next(Round round, long index) {
        RowDigestRequest.Builder request = RowDigestRequest.newBuilder()
                .setTerm(round.term())
                .setRound(round.number())
                .setIndex(index)
                .setBytesMax(config.rowsBytesPerSecond() * SLICE_SECONDS);
        Pass pass = runningPass(round);
        List<Difference> known = findings.differences(Subject.ROWS);
        Difference repeated = null;
        slices++;
        if (!known.isEmpty() && (pass == null || slices % 2 == 0)) {
            repeated = known.get(0); // An update moves it to the end, so they take turns.
            request.setFrom(repeated.where().getFrom())
                    .setRevisionMax(repeated.where().getRevisionMax());
        } else if (pass != null) {
            long doublings = Math.min(DOUBLINGS_MAX, since(pass.sinceNanos()).dividedBy(DOUBLING));
            request.setFrom(pass.from())
                    .setRevisionMax(pass.revisionMax())
                    .setBytesMax(request.getBytesMax() << doublings);
        } else {
            return null;
        }
        return new Slice(request.build(), round.members(), nanoTime.getAsLong(), repeated, new HashMap<>());
    }

    /** Begins a pass if one is due. Returns null during the pause between two. */
    private @Nullable Pass runningPass(Round round) {
        Pass pass = findings.pass().orElse(null);
        if (pass != null && !pass.from().equals(ComparableRows.END)) {
            return pass;
        }
        if (pass != null && since(pass.sinceNanos()).compareTo(config.rowsPause()) < 0) {
            return null;
        }
        advancedNanos = nanoTime.getAsLong();
        Pass begun = new Pass(ByteString.EMPTY, round.revision(), advancedNanos, round.members());
        findings.setPass(begun);
        return begun;
    }

    /** Takes the responses to this round's request, and concludes the slice unless more can be expected. */
    void received(Map<String, RowDigest> digests, Set<String> voters) {
        Slice current = slice;
        if (current == null) {
            return;
        }
        current.digests().putAll(digests);
        if (current.members().stream().anyMatch(member -> isAwaited(current, member))) {
            return;
        }
        slice = null;
        Map<String, RowDigest> complete = new HashMap<>(current.digests());
        complete.values().removeIf(digest -> digest.getState() != RowDigest.State.COMPLETE);
        // Equal rows give equal ends, so the first difference precedes the least end.
        ByteString next = complete.values().stream()
                .map(RowDigest::getNext)
                .min(POSITIONS)
                .orElse(current.request().getFrom());
        Difference seen = Difference.of(where(current.request(), next), complete);
        Difference repeated = current.repeated();
        if (repeated == null) {
            findings.add(seen);
            advance(complete.keySet(), next, voters);
        } else if (complete.size() > 1) {
            update(repeated.among(voters), seen);
        }
    }

    private boolean isAwaited(Slice current, String member) {
        RowDigest digest = current.digests().get(member);
        Duration waitMax = switch (digest == null ? RowDigest.State.WAITING_FOR_ENTRY : digest.getState()) {
            case WAITING_FOR_ENTRY -> ENTRY_WAIT_MAX;
            case READING -> READ_WAIT_MAX;
            case COMPLETE, FAILED, UNRECOGNIZED -> Duration.ZERO;
        };
        return since(current.requestedNanos()).compareTo(waitMax) < 0;
    }

    private static KnownDifference where(RowDigestRequest request, ByteString to) {
        return KnownDifference.newBuilder()
                .setSubject(Subject.ROWS)
                .setIndex(request.getIndex())
                .setFrom(request.getFrom())
                .setTo(to)
                .setRevisionMax(request.getRevisionMax())
                .build();
    }

    private void update(Difference known, Difference seen) {
        ByteString reached = seen.where().getTo();
        if (seen.exists() || POSITIONS.compare(reached, known.where().getTo()) >= 0) {
            findings.replace(known, known.updatedBy(seen));
        } else if (seen.members().containsAll(known.members())) {
            // New rows have pushed the difference out of the slice.
            findings.replace(
                    known, known.at(known.where().toBuilder().setFrom(reached).build()));
        } else {
            findings.replace(known, known);
        }
    }

    private void advance(Set<String> compared, ByteString next, Set<String> voters) {
        Pass pass = findings.pass().orElse(null);
        if (pass == null || compared.isEmpty()) {
            return;
        }
        Set<String> members = new TreeSet<>(pass.members());
        members.retainAll(voters);
        if (members.retainAll(compared) && since(advancedNanos).compareTo(MEMBER_WAIT_MAX) < 0) {
            return;
        }
        advancedNanos = nanoTime.getAsLong();
        // Without two members that have taken part in all of it, a new pass is of more use.
        boolean ends = next.equals(ComparableRows.END) || members.size() < 2;
        findings.setPass(
                ends
                        ? new Pass(ComparableRows.END, pass.revisionMax(), advancedNanos, members)
                        : new Pass(next, pass.revisionMax(), pass.sinceNanos(), members));
        if (ends && members.size() > 1) {
            findings.rowsCompared(members);
            LOG.info(
                    "Completed the comparison of all rows of {} in {} s.",
                    members.stream().map(id -> MemberId.parse(id).name()).toList(),
                    since(pass.sinceNanos()).toSeconds());
        }
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(nanoTime.getAsLong() - nanos);
    }
}
