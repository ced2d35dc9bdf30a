package io.ratiskv.server.raft.disk;

import io.ratiskv.server.raft.disk.LogStart.Segment;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Finds the end of the Raft log on disk before Ratis opens it: the last complete record, or the newest snapshot. */
public final class LogEnd {
    /** There is neither log nor snapshot. */
    static final long NOTHING = -1;

    static final int HEADER_BYTES = 8;
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);

    private LogEnd() {}

    /** The index of the last entry that Ratis will find in a directory of segments; -1 if there is none. */
    public static long ofSegments(Path current) throws IOException {
        List<Segment> segments = Files.isDirectory(current) ? LogStart.segments(current) : List.of();
        for (int i = segments.size() - 1; i >= 0; i--) {
            Segment segment = segments.get(i);
            // Ratis accepts a last segment that has fewer entries than its name states.
            long records = beginsWithRecord(segment.file()) ? records(segment.file()) : 0;
            if (records > 0) {
                return Math.min(segment.last(), segment.first() + records - 1);
            }
        }
        return NOTHING;
    }

    /** The last entry of the newest snapshot that is in place, by its name; -1 if there is none. */
    static long ofSnapshots(Path group) throws IOException {
        return newest(group, "");
    }

    /** The last entry of the newest snapshot that was set aside as damaged; -1 if there is none. */
    public static long ofDamagedSnapshots(Path group) throws IOException {
        return newest(group, "damaged.");
    }

    private static long newest(Path group, String prefix) throws IOException {
        Path home = group.resolve("sm");
        if (!Files.isDirectory(home)) {
            return NOTHING;
        }
        try (Stream<Path> entries = Files.list(home)) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> name.startsWith(prefix))
                    .mapToLong(name -> SnapshotArchive.indexOf(home.resolve(name.substring(prefix.length()))))
                    .max()
                    .orElse(NOTHING);
        }
    }

    /** Whether a segment has its header and something after it. Reads only these bytes. */
    static boolean beginsWithRecord(Path segment) throws IOException {
        try (InputStream in = Files.newInputStream(segment)) {
            return Arrays.equals(in.readNBytes(HEADER_BYTES), HEADER) && in.read() > 0;
        }
    }

    /** Whole records in a segment. */
    static long records(Path segment) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        long records = 0;
        int at = HEADER_BYTES;
        while (at < bytes.length) {
            SegmentRecord record = SegmentRecord.at(bytes, at);
            if (!record.whole()) {
                break;
            }
            records++;
            at = (int) record.end();
        }
        return records;
    }
}
