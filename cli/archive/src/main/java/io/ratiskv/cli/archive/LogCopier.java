package io.ratiskv.cli.archive;

import io.ratiskv.cli.archive.Archive.Tail;
import io.ratiskv.cli.archive.LogPiece.Complete;
import io.ratiskv.client.ArchiveSource.Chunk;
import io.ratiskv.client.ArchiveSource.Entry;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Member;
import io.ratiskv.client.UnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Appends the cluster's committed log to the archive, one piece per call. It reads from any member, and records a gap if
 * none has the next entry.
 *
 * <p>Thread: one; {@link #tail} and {@link #members} on any.
 */
final class LogCopier {
    private static final int PIECE_BYTES = 8 << 20;
    private static final int ENTRY_HEADER_BYTES = 20;

    /** An idle cluster gets a piece this often, so that readers can tell it from a dead archiver. */
    private static final Duration IDLE_MAX = Duration.ofSeconds(30);

    private static final Duration MEMBERS_AGE_MAX = Duration.ofSeconds(10);

    /** How long a member that does not respond may delay a gap, because it may have the entries. */
    static final Duration GAP_DELAY = Duration.ofMinutes(1);

    private final Archive archive;
    private final ArchivedCluster cluster;
    private final InstantSource clock;
    private final Consumer<String> notes;
    private volatile Tail tail;
    private volatile List<Member> members = List.of();
    private String historyId = "";
    private long membersReadAt;
    private String endpoint = "";
    /** The mark that the next pieces lead to. */
    private @Nullable Complete goal;
    /** Since when the next entry has not been found; 0 if it has. */
    private long missingSince;

    LogCopier(Archive archive, ArchivedCluster cluster, InstantSource clock, Consumer<String> notes)
            throws IOException {
        this.archive = archive;
        this.cluster = cluster;
        this.clock = clock;
        this.notes = notes;
        this.tail = archive.tailToContinue();
    }

    Tail tail() {
        return tail;
    }

    List<Member> members() {
        return members;
    }

    /**
     * Writes at most one piece.
     *
     * @param evenIfIdle whether to write a piece also if nothing has happened
     * @return whether the archive has caught up
     * @throws ArchiveException if the archive is sealed, has been replaced, or belongs to another cluster
     */
    boolean step(boolean evenIfIdle) throws IOException {
        archive.requireInPlace();
        long known = tail.number();
        tail = archive.tail(tail);
        if (tail.number() < known) {
            notes.accept("warning: " + Archive.missing(Archive.pieceName(known)).ofBadObject()
                    + ", so the end of the log is archived again");
        }
        LogPiece last = tail.piece();
        if (last.kind() == LogPiece.Kind.SEAL) {
            throw ArchiveException.refused("the archive was sealed at " + Instant.ofEpochMilli(last.writtenAt())
                    + ", because a standby was promoted. If this cluster still accepts writes, there are now two"
                    + " clusters: stop one. Archive the remaining one to a new target");
        }
        if (members.isEmpty() || Math.abs(clock.millis() - membersReadAt) >= MEMBERS_AGE_MAX.toMillis()) {
            readMembers();
        }
        if (last.number() == 0 || !tail.problem().isEmpty()) {
            return gap(last, tail.problem());
        }
        if (goal != null && goal.mark().index() < last.last()) {
            goal = null;
        }
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        long next = last.last() + 1;
        do {
            long askedAt = clock.millis();
            Chunk chunk = read(next, entries.isEmpty() ? last : null);
            if (chunk == null) {
                if (entries.isEmpty()) {
                    return gap(last, "no member has entry " + next + " any more");
                }
                break;
            }
            goal = goal == null ? new Complete(chunk.mark(), askedAt) : goal;
            long before = next;
            for (Entry entry : chunk.entries()) {
                if (entry.index() == next && next <= goal.mark().index()) {
                    entries.add(entry);
                    bytes += entry.data().length() + ENTRY_HEADER_BYTES;
                    next++;
                }
            }
            if (next == before) {
                break;
            }
        } while (next <= goal.mark().index() && bytes < PIECE_BYTES);
        if (entries.stream().anyMatch(entry -> entry.data().isEmpty())) {
            // The members may have changed. If the piece ends with such an entry, only they identify a cluster
            // without a history id.
            readMembers();
        }
        return write(last, entries, evenIfIdle);
    }

    private boolean write(LogPiece last, List<Entry> entries, boolean evenIfIdle) throws IOException {
        Complete reached = goal != null && goal.mark().index() == last.last() + entries.size() ? goal : null;
        if (reached != null) {
            goal = null;
        }
        long now = clock.millis();
        boolean isDue = reached != null
                && (evenIfIdle
                        || last.kind() == LogPiece.Kind.GAP
                        || Math.abs(now - last.writtenAt()) >= IDLE_MAX.toMillis());
        if (entries.isEmpty() && !isDue) {
            return reached != null;
        }
        return append(last.followedBy(entries, reached == null ? last.complete() : reached, incarnations(), now))
                && reached != null;
    }

    private boolean append(LogPiece piece) throws IOException {
        boolean isWritten = archive.append(piece);
        if (isWritten) {
            tail = Tail.of(piece);
        }
        return isWritten;
    }

    /** Continues at the cluster's present state. Always returns false, because the gap has no mark. */
    private boolean gap(LogPiece last, String why) throws IOException {
        readMembers();
        Chunk now = Objects.requireNonNull(read(Long.MAX_VALUE, null));
        requireSameCluster(last, now, null);
        goal = null;
        if (append(last.followedByGap(tail.number() + 1, now.mark().index(), incarnations(), clock.millis()))
                && !why.isEmpty()) {
            notes.accept("warning: the archive has a gap from entry " + (last.last() + 1) + " to "
                    + now.mark().index() + ", because " + why
                    + ". Later points can be restored once a new base is complete");
        }
        return false;
    }

    /**
     * Reads from the first member that has the entry, starting with the one that was used last.
     *
     * @param last the piece that the entries must continue, if they are the first of theirs
     * @return null if no member has the entry
     */
    private @Nullable Chunk read(long from, @Nullable LogPiece last) {
        List<String> endpoints = new ArrayList<>(members.stream()
                .map(Member::clientAddress)
                .filter(address -> !address.isEmpty())
                .toList());
        Collections.rotate(endpoints, -Math.max(0, endpoints.indexOf(endpoint)));
        KvException failure = null;
        boolean isPurged = false;
        for (String candidate : endpoints) {
            try {
                Chunk chunk = readFrom(candidate, from, last);
                if (!chunk.isPurged()) {
                    endpoint = candidate;
                    missingSince = 0;
                    return chunk;
                }
                isPurged = true;
            } catch (KvException e) {
                failure = e;
            }
        }
        if (isPurged && missingSince == 0) {
            missingSince = clock.millis();
        }
        if (isPurged && (failure == null || Math.abs(clock.millis() - missingSince) >= GAP_DELAY.toMillis())) {
            return null;
        }
        membersReadAt = 0;
        throw failure == null
                ? new UnavailableException("no member has an address for clients", List.of(), null)
                : failure;
    }

    /** Reads the archive's last entry again if the member has it, to compare it. */
    private Chunk readFrom(String member, long from, @Nullable LogPiece last) {
        boolean overlaps = last != null && last.newest().term() != 0;
        Chunk chunk = cluster.source().readLog(member, overlaps ? from - 1 : from);
        if (overlaps && chunk.isPurged()) {
            overlaps = false;
            chunk = cluster.source().readLog(member, from);
        }
        archive.requireCluster(chunk.clusterId());
        if (last != null) {
            requireSameCluster(
                    last,
                    chunk,
                    overlaps && !chunk.entries().isEmpty() ? chunk.entries().get(0) : null);
        } else if (!incarnations().contains(chunk.incarnation())) {
            // The next piece checks whose member this is.
            membersReadAt = 0;
            throw new UnavailableException("the member at " + member + " has been replaced", List.of(), null);
        }
        // A large entry fills a chunk by itself.
        boolean hasOnlyOverlap =
                overlaps && chunk.entries().size() < 2 && chunk.mark().index() >= from;
        return hasOnlyOverlap ? readFrom(member, from, null) : chunk;
    }

    /** @param same the member's copy of the archive's last entry, if it has one */
    private void requireSameCluster(LogPiece last, Chunk chunk, @Nullable Entry same) {
        LogPiece.Newest ours = last.newest();
        LogPiece.Newest theirs = same == null ? ours : ours.after(same);
        if (chunk.mark().index() < last.last()
                || theirs.term() != ours.term()
                || theirs.checksum() != ours.checksum()) {
            throw otherCluster("its log does not contain the archive's entry " + last.last());
        }
        if (!incarnations().contains(chunk.incarnation())) {
            readMembers();
        }
        boolean isProven = same != null && !same.data().isEmpty();
        if (!isProven && last.number() > 0 && Collections.disjoint(last.incarnations(), incarnations())) {
            throw otherCluster("it has none of the members that the archive knows");
        }
    }

    private ArchiveException otherCluster(String why) {
        return ArchiveException.refused(
                "this is not the cluster that " + archive.location() + " was written from, although it has"
                        + " the same name: " + why + ". A new or restored cluster needs a new target");
    }

    private void readMembers() {
        // If the cluster changes between the calls, the former one's history must not vouch for the new members.
        List<Member> current = cluster.members();
        historyId = cluster.historyId();
        members = current;
        membersReadAt = clock.millis();
    }

    private Set<String> incarnations() {
        Stream<String> history = historyId.isEmpty() ? Stream.empty() : Stream.of("history:" + historyId);
        return Stream.concat(members.stream().map(Member::incarnation), history).collect(Collectors.toSet());
    }
}
