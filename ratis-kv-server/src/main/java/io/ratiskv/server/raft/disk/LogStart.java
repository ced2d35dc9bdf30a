package io.ratiskv.server.raft.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks and repairs the start of the Raft log on disk. A snapshot allows the start of the log to be deleted; if that
 * snapshot is damaged later, the state can no longer be reconstructed. The log itself is intact and matches the
 * leader's, so the leader sends no snapshot, and Ratis would wait forever for a deleted entry. Such a member would vote
 * and acknowledge entries, but never serve clients.
 */
public final class LogStart {
    private static final Logger LOG = LoggerFactory.getLogger(LogStart.class);
    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");

    private static final long UNKNOWN_TERM = -1;

    private LogStart() {}

    /** @param last index of its last entry; below {@code first}: it has none */
    record Segment(Path file, long first, long last, boolean open) {}

    /**
     * Finishes changes of the log's files that a crash or a power cut has interrupted, and that Ratis 3.3.1 refuses: a
     * segment that another one followed already and that is still named as the open one; and segments that a snapshot
     * replaced, of which some are left.
     *
     * <p>A segment that Ratis cut, which it does not sync, may have its former length again. That needs nothing here:
     * Ratis reads a closed segment up to the entry in its name, and cuts off the rest.
     *
     * @param replayFrom first index that is not in the snapshot; 0: there is none
     */
    public static void finishChanges(Path current, long replayFrom) throws IOException {
        List<Segment> segments = segments(current);
        for (int i = 0; i < segments.size() - 1; i++) {
            Segment segment = segments.get(i);
            if (segment.open()
                    && segment.last() + 1 == segments.get(i + 1).first()
                    && segment.last() >= segment.first()) {
                Path closed = current.resolve("log_" + segment.first() + "-" + segment.last());
                Files.move(segment.file(), closed, StandardCopyOption.ATOMIC_MOVE);
                segments.set(i, new Segment(closed, segment.first(), segment.last(), false));
            }
        }
        for (Segment replaced : segments.subList(0, firstKept(segments, replayFrom))) {
            if (replaced.last() < replayFrom) {
                LOG.info("Deleting {}: a snapshot holds its entries.", replaced.file());
                Files.delete(replaced.file());
            }
        }
        DurableFiles.syncDirectory(current);
    }

    /**
     * Deletes a log that conflicts with the last entry of a snapshot (Raft paper, figure 13, step 7). A crash leaves
     * such a log if the snapshot reached the disk before the truncation did.
     *
     * <p>Earlier releases appended the leader's entries after the conflicting ones. These entries start a segment of
     * their own and may have been acknowledged, so they are kept.
     */
    public static void discardConflicting(Path current, TermIndex snapshot) throws IOException {
        if (!conflicts(current, snapshot)) {
            return;
        }
        List<Segment> discarded = segments(current);
        long conflictingTerm = termAt(discarded, snapshot.getIndex());
        long nextTerm = termAt(discarded, snapshot.getIndex() + 1);
        // The conflicting segment is deleted last in either case, so that the next start finds it after a crash.
        if (nextTerm >= snapshot.getTerm() && nextTerm != conflictingTerm) {
            discarded.removeIf(segment -> segment.first() > snapshot.getIndex());
        } else {
            Collections.reverse(discarded);
        }
        for (Segment segment : discarded) {
            LOG.warn("Deleting {}: the log conflicts with the snapshot up to {}.", segment.file(), snapshot);
            Files.delete(segment.file());
            DurableFiles.syncDirectory(current);
        }
    }

    /** Whether the log has an entry of another term at this entry's index. */
    static boolean conflicts(Path current, TermIndex entry) throws IOException {
        long term = termAt(segments(current), entry.getIndex());
        return term != UNKNOWN_TERM && term != entry.getTerm();
    }

    /** Reads the first record of the segment: Ratis starts a new segment for each term. */
    private static long termAt(List<Segment> segments, long index) throws IOException {
        for (Segment segment : segments) {
            if (segment.first() <= index && index <= segment.last()) {
                SegmentRecord first = SegmentRecord.at(Files.readAllBytes(segment.file()), LogEnd.HEADER_BYTES);
                return first.whole() ? first.entry().getTerm() : UNKNOWN_TERM;
            }
        }
        return UNKNOWN_TERM;
    }

    /** Returns null if the log does not have this entry, or is damaged before it. */
    static @Nullable LogEntryProto entryAt(Path current, long index) throws IOException {
        for (Segment segment : segments(current)) {
            if (segment.first() <= index && index <= segment.last()) {
                byte[] bytes = Files.readAllBytes(segment.file());
                SegmentRecord record = SegmentRecord.at(bytes, LogEnd.HEADER_BYTES);
                for (long at = segment.first(); at < index && record.whole(); at++) {
                    record = SegmentRecord.at(bytes, (int) record.end());
                }
                return record.whole() ? record.entry() : null;
            }
        }
        return null;
    }

    /** Whether any entry of the log is a configuration. May read the whole log. */
    static boolean containsConfiguration(Path current) throws IOException {
        for (Segment segment : segments(current)) {
            byte[] bytes = Files.readAllBytes(segment.file());
            SegmentRecord record = SegmentRecord.at(bytes, LogEnd.HEADER_BYTES);
            while (record.whole()) {
                if (record.entry().hasConfigurationEntry()) {
                    return true;
                }
                record = SegmentRecord.at(bytes, (int) record.end());
            }
        }
        return false;
    }

    /** The segments from here on lead from the snapshot to the log's end, without a gap. */
    private static int firstKept(List<Segment> segments, long replayFrom) {
        int kept = segments.size();
        if (kept == 0 || segments.get(kept - 1).last() + 1 < replayFrom) {
            return kept;
        }
        kept--;
        while (kept > 0
                && segments.get(kept - 1).last() + 1 == segments.get(kept).first()) {
            kept--;
        }
        return kept;
    }

    static List<Segment> segments(Path current) throws IOException {
        List<Segment> segments = new ArrayList<>();
        try (Stream<Path> files = Files.list(current)) {
            for (Path file : files.toList()) {
                Matcher name = SEGMENT.matcher(file.getFileName().toString());
                if (name.matches()) {
                    boolean open = name.group(1) != null;
                    long first = Long.parseLong(open ? name.group(1) : name.group(2));
                    long last = open ? first + LogEnd.records(file) - 1 : Long.parseLong(name.group(3));
                    segments.add(new Segment(file, first, last, open));
                }
            }
        }
        segments.sort(Comparator.comparingLong(Segment::first));
        return segments;
    }

    /**
     * Refuses a log that starts after the entry from which it must be replayed.
     *
     * @param current Ratis' directory of segments
     * @param replayFrom the first index that is not in the snapshot; 0 if there is no snapshot
     */
    public static void check(Path current, long replayFrom) throws IOException {
        OptionalLong first = first(current);
        if (first.isPresent() && first.getAsLong() > replayFrom) {
            throw new IOException("no usable snapshot leads to the log: entries " + replayFrom + " to "
                    + (first.getAsLong() - 1) + " are in neither");
        }
    }

    /** Index of its first entry; empty: there is no segment. */
    public static OptionalLong first(Path current) throws IOException {
        if (!Files.isDirectory(current)) {
            return OptionalLong.empty();
        }
        try (Stream<Path> files = Files.list(current)) {
            return files.map(file -> SEGMENT.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .mapToLong(name -> Long.parseLong(name.group(1) != null ? name.group(1) : name.group(2)))
                    .min();
        }
    }
}
