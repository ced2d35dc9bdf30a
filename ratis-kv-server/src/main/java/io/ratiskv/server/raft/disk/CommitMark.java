package io.ratiskv.server.raft.disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code committed}, which names a recent entry that was committed and durable on this member. Ratis stores no
 * commit index, and after a crash the store lacks everything since its last flush. Without this file, a restarted member
 * could not tell that its log has lost committed entries, or that a leader is about to replace them.
 *
 * <p>It holds a term, an index and their CRC-32C, and is overwritten in place without a sync. Any earlier content is
 * also true, and a missing or damaged file states nothing.
 */
public final class CommitMark {
    private static final Logger LOG = LoggerFactory.getLogger(CommitMark.class);
    private static final String NAME = "committed";
    private static final int POSITION_BYTES = 2 * Long.BYTES;
    private static final int BYTES = POSITION_BYTES + Integer.BYTES;

    private CommitMark() {}

    /**
     * Returns the entry, or {@link TermIndex#INITIAL_VALUE} if none is recorded.
     *
     * @param group Ratis' directory of the group
     */
    public static TermIndex read(Path group) throws IOException {
        Path file = group.resolve(NAME);
        if (!Files.exists(file)) {
            return TermIndex.INITIAL_VALUE;
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        if (bytes.capacity() < BYTES || bytes.getInt(POSITION_BYTES) != checksum(bytes.array())) {
            LOG.info("{} is incomplete or damaged, and will be rewritten.", file);
            return TermIndex.INITIAL_VALUE;
        }
        return TermIndex.valueOf(bytes.getLong(), bytes.getLong());
    }

    /** @param entry it and its term must be durable on this member */
    public static void write(Path group, TermIndex entry) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).putLong(entry.getTerm()).putLong(entry.getIndex());
        bytes.putInt(checksum(bytes.array()));
        try (RandomAccessFile file = new RandomAccessFile(group.resolve(NAME).toFile(), "rw")) {
            file.write(bytes.array());
        }
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, POSITION_BYTES);
        return (int) crc.getValue();
    }
}
