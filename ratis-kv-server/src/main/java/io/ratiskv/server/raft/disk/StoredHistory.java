package io.ratiskv.server.raft.disk;

import io.ratiskv.server.raft.disk.LogStart.Segment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the {@link TermHistory} of a disk that is not in use. It omits what is damaged or missing, and only reads. */
public final class StoredHistory {
    private static final Logger LOG = LoggerFactory.getLogger(StoredHistory.class);

    private StoredHistory() {}

    /**
     * @param group Ratis' directory of the group
     * @param committed later entries of the log are omitted
     */
    public static TermHistory read(Path group, long committed) throws IOException {
        SnapshotManifest snapshot = newestSnapshot(group.resolve("sm"));
        TermHistory history = snapshot == null ? TermHistory.NONE : TermHistory.of(snapshot);
        Path log = group.resolve("current");
        if (!Files.isDirectory(log)) {
            return history;
        }
        // Ratis starts a new segment for each term.
        long end = snapshot == null ? LogEnd.NOTHING : snapshot.getIndex();
        for (Segment segment : LogStart.segments(log)) {
            long last = Math.min(segment.last(), committed);
            if (last <= end || last < segment.first()) {
                continue;
            }
            for (LogEntryProto first : firstEntry(log, segment)) {
                long term = first.getTerm();
                history = history.upTo(
                        TermIndex.valueOf(term, last),
                        index -> index < segment.first() ? null : TermIndex.valueOf(term, index));
                end = last;
            }
        }
        return history.sampledFrom(log);
    }

    private static List<LogEntryProto> firstEntry(Path log, Segment segment) {
        try {
            return new SegmentReader().read(log, segment.first(), segment.first(), 1);
        } catch (IOException e) {
            LOG.info("The term of {} is unknown: {}", segment.file(), e.toString());
            return List.of();
        }
    }

    private static @Nullable SnapshotManifest newestSnapshot(Path snapshots) throws IOException {
        if (!Files.isDirectory(snapshots)) {
            return null;
        }
        SnapshotManifest newest = null;
        try (Stream<Path> directories = Files.list(snapshots)) {
            for (Path directory : directories.filter(Files::isDirectory).toList()) {
                try {
                    SnapshotManifest manifest = SnapshotManifests.read(directory);
                    newest = newest == null || manifest.getIndex() > newest.getIndex() ? manifest : newest;
                } catch (SnapshotDamagedException | IOException e) {
                    LOG.info("The terms of {} are unknown: {}", directory, e.toString());
                }
            }
        }
        return newest;
    }
}
