package io.ratiskv.server.raft.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checksums of the tables of one snapshot, as its manifest records them. RocksDB's tables are immutable and a
 * checkpoint hard-links them, so a table that is the same file as one of the snapshot need be neither read nor synced
 * again. It also keeps its original checksum, so that later damage cannot become part of a valid manifest.
 *
 * <p>Thread: any; immutable.
 */
public final class SnapshotChecksums {
    static final SnapshotChecksums NONE = new SnapshotChecksums(Path.of(""), SnapshotManifest.getDefaultInstance());

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotChecksums.class);
    private static final int BUFFER_BYTES = 1 << 20;

    private final Path snapshot;
    private final Map<String, SnapshotFile> tables = new HashMap<>();

    SnapshotChecksums(Path snapshot, SnapshotManifest manifest) {
        this.snapshot = snapshot;
        for (SnapshotFile file : manifest.getFilesList()) {
            if (isTable(file.getName())) {
                tables.put(file.getName(), file);
            }
        }
    }

    /** The checksums of a snapshot directory; none if it is missing or has no usable manifest. */
    static SnapshotChecksums of(@Nullable Path snapshot) throws IOException {
        if (snapshot == null || !Files.exists(snapshot.resolve(SnapshotManifests.FILE_NAME))) {
            return NONE;
        }
        try {
            SnapshotManifest manifest = SnapshotManifests.read(snapshot);
            return manifest.getFormat() == SnapshotManifests.FORMAT ? new SnapshotChecksums(snapshot, manifest) : NONE;
        } catch (SnapshotDamagedException e) {
            LOG.warn("{} Its tables are read again.", e.getMessage());
            return NONE;
        }
    }

    static boolean isTable(String fileName) {
        return fileName.endsWith(".sst");
    }

    /** The manifest's entry for a file, if that is a hard link to one of the snapshot's tables; otherwise null. */
    @Nullable
    SnapshotFile find(Path file) throws IOException {
        SnapshotFile table = tables.get(file.getFileName().toString());
        try {
            return table != null && Files.isSameFile(file, snapshot.resolve(table.getName())) ? table : null;
        } catch (NoSuchFileException snapshotWasDeleted) {
            return null;
        }
    }

    /** The CRC-32C of a file, if that is a hard link to one of the snapshot's tables. */
    public OptionalInt checksumOf(Path file) throws IOException {
        SnapshotFile table = find(file);
        return table == null ? OptionalInt.empty() : OptionalInt.of(table.getCrc32C());
    }

    /** Reads a whole file and returns its CRC-32C. */
    static int read(Path file) throws IOException {
        CRC32C crc = new CRC32C();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            // Most files of a checkpoint are small, and Java fills what it allocates with zeros first.
            ByteBuffer buffer = ByteBuffer.allocateDirect((int) Math.max(1, Math.min(channel.size(), BUFFER_BYTES)));
            while (channel.read(buffer) >= 0) {
                buffer.flip();
                crc.update(buffer);
                buffer.clear();
            }
        }
        return (int) crc.getValue();
    }
}
