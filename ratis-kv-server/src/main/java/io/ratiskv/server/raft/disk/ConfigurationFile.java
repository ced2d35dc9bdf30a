package io.ratiskv.server.raft.disk;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.util.function.CheckedConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that {@code raft-meta.conf} holds the Raft configuration before the log that contains it is dropped.
 *
 * <p>A member continues if Ratis fails to write that file, and Ratis 3.3.1 writes the configuration of a received
 * snapshot after it has deleted the log. The member could then restart with an earlier configuration. Here a failed
 * write is repeated before each snapshot, and a received snapshot has a copy of its configuration in its own directory.
 *
 * <p>Ratis' file has no checksum. At the start, it is compared with the log, and with a copy that has one and is
 * written before the log is dropped. That copy has the same file name, so that release 0.3 replaces addresses in it
 * too; its checksum is wrong afterwards, and it is written again.
 *
 * <p>Thread: any. Ratis may replace the file at any time, but only with an entry that is still in the log or with the
 * configuration of a received snapshot.
 */
public final class ConfigurationFile {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationFile.class);
    static final String NAME = "raft-meta.conf";

    /** The tag of protobuf field 2047, a fixed32, which a reader of log entries skips. A CRC-32C follows it. */
    private static final short CHECKSUM_TAG = (short) 0xfd7f;

    private static final int TRAILER_BYTES = Short.BYTES + Integer.BYTES;

    private final Path group;
    private final Path file;
    private final Path copy;

    /** @param group Ratis' directory of the group */
    public ConfigurationFile(Path group) {
        this.group = group;
        this.file = group.resolve("current").resolve(NAME);
        this.copy = group.resolve("configuration").resolve(NAME);
    }

    /**
     * Completes the installation of a snapshot that a crash has interrupted, and repairs Ratis' file and its copy from
     * each other. To be called before Ratis starts.
     *
     * @throws IOException if the file is damaged, and neither its copy nor the log contains a configuration
     */
    public void recover() throws IOException {
        adoptReceived(this::tryToCopy);
        LogEntryProto last = last();
        if (last == null) {
            if (Files.exists(file)) {
                if (!LogStart.containsConfiguration(group.resolve("current"))) {
                    throw new IOException(file + " is damaged, and the log no longer contains the list of members");
                }
                Files.delete(file);
            }
        } else if (!last.equals(parse(file))) {
            LOG.warn("{} is damaged or outdated, and is restored from {}.", file, copy);
            write(last, file);
        } else if (!last.equals(read(copy)) && !last.equals(inLog(last))) {
            tryToCopy(last);
        }
    }

    /** A start does not need the copy, so a full disk must not stop it. An outdated copy could mislead the next. */
    private void tryToCopy(LogEntryProto entry) throws IOException {
        try {
            write(entry, copy);
        } catch (IOException e) {
            LOG.warn("{} cannot be written; this is retried at the next start: {}", copy, e.toString());
            Files.deleteIfExists(copy);
        }
    }

    /** Returns the last stored configuration that neither the log nor the copy contradicts; null if there is none. */
    @Nullable
    LogEntryProto last() throws IOException {
        LogEntryProto copied = read(copy);
        LogEntryProto stored = parse(file);
        if (stored == null || stored.equals(copied)) {
            return copied;
        }
        LogEntryProto logged = inLog(stored);
        boolean current = logged == null
                ? stored.getIndex() > indexOf(copied)
                : stored.equals(logged) && stored.getIndex() >= indexOf(copied);
        return current ? stored : copied;
    }

    private @Nullable LogEntryProto inLog(LogEntryProto entry) throws IOException {
        return LogStart.entryAt(group.resolve("current"), entry.getIndex());
    }

    /** Makes the configuration in the last chunk of a snapshot durable in the directory that receives the snapshot. */
    public void storeWithReceivedSnapshot(InstallSnapshotRequestProto lastChunk) throws IOException {
        Path snapshot = Files.createDirectories(new ReceivedSnapshots(group).directoryOf(lastChunk));
        write(lastChunk.getLastRaftConfigurationLogEntryProto(), snapshot.resolve(NAME));
    }

    /** Stores the configuration of an installed snapshot, unless the file holds that one or a later one. */
    public synchronized void adoptReceived() throws IOException {
        adoptReceived(received -> write(received, copy));
    }

    private void adoptReceived(CheckedConsumer<LogEntryProto, IOException> copier) throws IOException {
        for (Path snapshot : new ReceivedSnapshots(group).inPlace()) {
            LogEntryProto received = read(snapshot.resolve(NAME));
            if (received != null && received.getIndex() > indexOf(parse(file))) {
                write(received, file);
            }
            if (received != null && received.getIndex() > indexOf(read(copy))) {
                copier.accept(received);
            }
        }
    }

    /**
     * Ensures that neither the log up to an index nor an existing snapshot is needed to recover the configuration.
     *
     * @param appliedIndex of an entry that has been applied
     * @param currentIndex of the configuration that is in force
     */
    public synchronized void storeUpTo(RaftLog log, long appliedIndex, long currentIndex) throws IOException {
        adoptReceived();
        LogEntryProto copied = read(copy);
        long start = log.getStartIndex();
        // A received configuration may not have been committed, so the log may have another one at the same index.
        long first = Math.max(indexOf(copied), start);
        if (indexOf(copied) > currentIndex || start == RaftLog.INVALID_LOG_INDEX || first > appliedIndex) {
            return;
        }
        LogEntryHeader[] headers = log.getEntries(first, appliedIndex + 1);
        for (int i = headers.length - 1; i >= 0; i--) {
            if (headers[i].getLogEntryBodyCase() == LogEntryProto.LogEntryBodyCase.CONFIGURATIONENTRY) {
                if (copied == null || !headers[i].getTermIndex().equals(TermIndex.valueOf(copied))) {
                    store(log.get(headers[i].getIndex()));
                }
                return;
            }
        }
    }

    private void store(LogEntryProto entry) throws IOException {
        if (entry.getIndex() > indexOf(parse(file))) {
            write(entry, file);
            LOG.info("Stored the configuration of entry {}, which was missing in {}.", entry.getIndex(), file);
        }
        write(entry, copy);
    }

    private static long indexOf(@Nullable LogEntryProto entry) {
        return entry == null ? RaftLog.INVALID_LOG_INDEX : entry.getIndex();
    }

    /** Returns null if the file is missing, holds no configuration, or has a checksum that does not match. */
    static @Nullable LogEntryProto read(Path path) throws IOException {
        if (Files.isRegularFile(path)) {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(path));
            int end = bytes.capacity() - TRAILER_BYTES;
            if (end >= 0
                    && bytes.getShort(end) == CHECKSUM_TAG
                    && bytes.getInt(end + Short.BYTES) != checksum(bytes.array(), end)) {
                LOG.warn("{} is damaged: its checksum does not match.", path);
                return null;
            }
        }
        return parse(path);
    }

    /** Reads a file as Ratis does, without regard to a checksum. */
    static @Nullable LogEntryProto parse(Path path) throws IOException {
        if (!Files.isRegularFile(path)) {
            return null;
        }
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(Files.readAllBytes(path));
            return entry.hasConfigurationEntry()
                    ? entry.toBuilder()
                            .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                            .build()
                    : null;
        } catch (InvalidProtocolBufferException e) {
            LOG.warn("{} is damaged: {}", path, e.getMessage());
            return null;
        }
    }

    static void write(LogEntryProto entry, Path target) throws IOException {
        Path directory = requireNonNull(target.getParent());
        DataDirectory.makeDurably(directory);
        byte[] bytes = entry.toByteArray();
        // Not Ratis' temporary name, which its apply thread may be using.
        Path draft = target.resolveSibling(NAME + ".new");
        Files.write(
                draft,
                ByteBuffer.allocate(bytes.length + TRAILER_BYTES)
                        .put(bytes)
                        .putShort(CHECKSUM_TAG)
                        .putInt(checksum(bytes, bytes.length))
                        .array());
        DurableFiles.replace(target, draft);
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
