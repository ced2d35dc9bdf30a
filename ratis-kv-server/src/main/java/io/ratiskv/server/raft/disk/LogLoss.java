package io.ratiskv.server.raft.disk;

import io.ratiskv.server.raft.disk.LogStart.Segment;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Detects that a disk has lost entries or a term on which other members rely, by comparing its durable positions before
 * Ratis opens it. It only reads.
 *
 * <p>A member applies an entry only once the entry and its term are durable in its own log, or have come with a
 * snapshot. The store, the {@link CommitMark} and the stored configuration each name an applied entry, so no crash can
 * leave one of them ahead of the log. Entries that were not applied prove nothing: a power failure may leave them in the
 * log without their term.
 */
public final class LogLoss {
    private LogLoss() {}

    /**
     * Returns the evidence of a loss, if there is any.
     *
     * @param group Ratis' directory of the group
     * @param snapshotEnd the last entry that the member has without its log; -1 if there is none
     * @param store the last entry that the store has applied completely
     * @param withinNext whether the store has applied a part of the next entry
     */
    public static Optional<String> find(Path group, long snapshotEnd, TermIndex store, boolean withinNext)
            throws IOException {
        if (!Files.isDirectory(group)) {
            return Optional.of("its Raft log and its votes are gone from " + group);
        }
        Path current = group.resolve("current");
        long end = Math.max(snapshotEnd, LogEnd.ofSegments(current));
        TermIndex mark = CommitMark.read(group);
        Optional<String> loss = lacks(current, snapshotEnd, end, store, "its store has applied");
        // A snapshot may end within an entry too, and its receiver need not have that entry yet.
        if (loss.isEmpty() && withinNext && store.getIndex() == end && end > snapshotEnd) {
            loss = Optional.of(endsAt(end) + ", but its store has applied a part of entry " + (end + 1));
        }
        if (loss.isEmpty()) {
            loss = lacks(current, snapshotEnd, end, mark, "it had committed");
        }
        if (loss.isEmpty()) {
            loss = lacksConfiguration(group, end);
        }
        if (loss.isEmpty()) {
            loss = emptiedSegment(current, snapshotEnd);
        }
        if (loss.isEmpty()) {
            // A received snapshot may be durable before the term of its sender is.
            long term = Math.max(mark.getTerm(), store.getIndex() > snapshotEnd ? store.getTerm() : 0);
            loss = lacksTerm(current.resolve("raft-meta"), term, end);
        }
        return loss;
    }

    private static Optional<String> lacks(Path current, long snapshotEnd, long end, TermIndex applied, String source)
            throws IOException {
        if (applied.getIndex() > end) {
            return Optional.of(endsAt(end) + ", but " + source + " entry " + applied.getIndex());
        }
        if (applied.getIndex() > snapshotEnd && LogStart.conflicts(current, applied)) {
            return Optional.of(source + " entry " + applied.getIndex() + " of term " + applied.getTerm()
                    + ", but its log has an entry of another term there");
        }
        return Optional.empty();
    }

    private static Optional<String> lacksConfiguration(Path group, long end) throws IOException {
        LogEntryProto stored = new ConfigurationFile(group).last();
        return stored != null && stored.getIndex() > end
                ? Optional.of(endsAt(end) + ", but it has applied the configuration of entry " + stored.getIndex())
                : Optional.empty();
    }

    /** Ratis deletes a segment without entries, and does not notice the gap if that segment was the first. */
    private static Optional<String> emptiedSegment(Path current, long snapshotEnd) throws IOException {
        if (Files.isDirectory(current)) {
            for (Segment segment : LogStart.segments(current)) {
                if (!segment.open() && segment.last() > snapshotEnd && !LogEnd.beginsWithRecord(segment.file())) {
                    return Optional.of("the entries of " + segment.file() + " are gone");
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> lacksTerm(Path file, long appliedTerm, long end) throws IOException {
        if (!Files.exists(file)) {
            // Ratis would take the directory for a new one, and delete its snapshots.
            return end == LogEnd.NOTHING ? Optional.empty() : Optional.of("its term and vote are gone from " + file);
        }
        Properties stored = new Properties();
        long term;
        try (InputStream in = Files.newInputStream(file)) {
            stored.load(in);
            term = Long.parseLong(stored.getProperty("term", ""));
        } catch (IllegalArgumentException unreadable) {
            return Optional.of("its term in " + file + " is damaged");
        }
        if (!stored.containsKey("votedFor")) {
            return Optional.of("its vote in " + file + " is damaged");
        }
        return term < appliedTerm
                ? Optional.of("its stored term is " + term + ", but it has applied an entry of term " + appliedTerm)
                : Optional.empty();
    }

    private static String endsAt(long end) {
        return end == LogEnd.NOTHING ? "its log is empty" : "its log ends at entry " + end;
    }
}
