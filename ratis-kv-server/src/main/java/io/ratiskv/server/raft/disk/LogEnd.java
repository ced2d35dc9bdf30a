package io.ratiskv.server.raft.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the end of the Raft log on disk before Ratis opens it: the last complete record, or the newest snapshot. */
final class LogEnd {
    /** There is neither log nor snapshot. */
    static final long NOTHING = -1;

    static final int HEADER_BYTES = 8;
    private static final int DEPTH = 3;
    private static final Pattern CLOSED = Pattern.compile("log_\\d+-(\\d+)");
    private static final Pattern OPEN = Pattern.compile("log_inprogress_(\\d+)");
    /** In its place: one that is elsewhere may be a part only. */
    private static final Pattern SNAPSHOT = Pattern.compile("sm/snapshot\\.\\d+_(\\d+)");

    private LogEnd() {}

    /** Index of the last entry below Ratis' directory; {@link #NOTHING} if there is none. */
    static long of(Path raftDirectory) throws IOException {
        if (!Files.isDirectory(raftDirectory)) {
            return NOTHING;
        }
        List<Path> paths;
        try (Stream<Path> walked = Files.walk(raftDirectory, DEPTH)) {
            paths = walked.toList();
        }
        long end = NOTHING;
        for (Path path : paths) {
            String name = path.getFileName().toString();
            Matcher open = OPEN.matcher(name);
            if (open.matches()) {
                end = Math.max(end, Long.parseLong(open.group(1)) + records(path) - 1);
            }
            Path parent = path.toAbsolutePath().getParent();
            String place = parent == null ? name : parent.getFileName() + "/" + name;
            for (Matcher ending : List.of(CLOSED.matcher(name), SNAPSHOT.matcher(place))) {
                if (ending.matches()) {
                    end = Math.max(end, Long.parseLong(ending.group(1)));
                }
            }
        }
        return end;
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
