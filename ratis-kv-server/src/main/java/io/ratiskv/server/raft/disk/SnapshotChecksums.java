package io.ratiskv.server.raft.disk;

import io.ratiskv.server.storage.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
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
    private static final int BUFFER_BYTES = 128 << 10;

    private final Path snapshot;
    private final Map<String, SnapshotFile> tables = new HashMap<>();
    private final Set<String> unverified = new HashSet<>();

    SnapshotChecksums(Path snapshot, SnapshotManifest manifest) {
        this.snapshot = snapshot;
        BitSet verified = BitSet.valueOf(manifest.getVerified().toByteArray());
        for (int i = 0; i < manifest.getFilesCount(); i++) {
            SnapshotFile file = manifest.getFiles(i);
            if (isTable(file.getName())) {
                tables.put(file.getName(), file);
                if (!verified.get(i)) {
                    unverified.add(file.getName());
                }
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
        return StoreFiles.isTable(fileName);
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

    /** Whether the checksum of one of the snapshot's tables is known to be that of intact blocks. */
    boolean isVerified(SnapshotFile table) {
        return !unverified.contains(table.getName());
    }

    /** Whether the checksums of all tables are known to be those of intact blocks. */
    public boolean areVerified() {
        return unverified.isEmpty();
    }

    /** The CRC-32C of a file, if that is a hard link to one of the snapshot's verified tables. */
    public OptionalInt checksumOf(Path file) throws IOException {
        SnapshotFile table = find(file);
        return table == null || !isVerified(table) ? OptionalInt.empty() : OptionalInt.of(table.getCrc32C());
    }

    /** Reads a whole file and returns its CRC-32C. */
    static int read(Path file) throws IOException {
        CRC32C crc = new CRC32C();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            // On the heap, because only a garbage collection frees a direct buffer, and a quiet member runs none.
            ByteBuffer buffer = ByteBuffer.allocate((int) Math.max(1, Math.min(channel.size(), BUFFER_BYTES)));
            while (channel.read(buffer) >= 0) {
                buffer.flip();
                crc.update(buffer);
                buffer.clear();
            }
        }
        return (int) crc.getValue();
    }
}
