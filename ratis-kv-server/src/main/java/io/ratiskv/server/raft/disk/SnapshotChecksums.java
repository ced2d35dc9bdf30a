package io.ratiskv.server.raft.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;

/**
 * Computes the CRC-32C of files. RocksDB's SST files are immutable and a checkpoint hard-links them. A file that was
 * checksummed for an earlier snapshot is therefore recognized by name, inode, size and time, and is not read again.
 */
final class SnapshotChecksums {
    /** The maximum number of cached checksums. Beyond it, the cache is cleared and files are read again. */
    private static final int REMEMBERED_MAX = 100_000;

    private static final int BUFFER_BYTES = 1 << 20;

    private final Map<String, Integer> byIdentity = new ConcurrentHashMap<>();

    /** Of a file of a checkpoint just made. */
    int ofCheckpointFile(Path file) throws IOException {
        if (!file.getFileName().toString().endsWith(".sst")) {
            return read(file);
        }
        String identity =
                file.getFileName() + " " + new TreeMap<>(Files.readAttributes(file, "unix:ino,size,lastModifiedTime"));
        Integer known = byIdentity.get(identity);
        if (known != null) {
            return known;
        }
        int checksum = read(file);
        if (byIdentity.size() >= REMEMBERED_MAX) {
            byIdentity.clear();
        }
        byIdentity.put(identity, checksum);
        return checksum;
    }

    /** Of any file, read whole: for verification nothing is taken on trust. */
    int read(Path file) throws IOException {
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
