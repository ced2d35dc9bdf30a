package io.ratiskv.server.raft.disk;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that {@code raft-meta.conf} holds the Raft configuration before the log that contains it is dropped.
 *
 * <p>Ratis 3.3.0 only logs a failure to write or read that file, and writes the configuration of a received snapshot
 * after it has deleted the log. The member then restarts with an earlier configuration. Here a failed write is
 * repeated before each snapshot, and a received snapshot has a copy of its configuration in its own directory.
 *
 * <p>Thread: any. Ratis may replace the file at any time, but only with an entry that is still in the log or with the
 * configuration of a received snapshot.
 */
public final class ConfigurationFile {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationFile.class);
    static final String NAME = "raft-meta.conf";

    private final Path group;
    private final Path file;

    /** @param group Ratis' directory of the group */
    public ConfigurationFile(Path group) {
        this.group = group;
        this.file = group.resolve("current").resolve(NAME);
    }

    /**
     * Completes the installation of a snapshot that a crash has interrupted. To be called before Ratis starts.
     *
     * @throws IOException if the file is damaged and the log contains no configuration either
     */
    public void recover() throws IOException {
        adoptReceived();
        if (Files.exists(file) && read(file) == null && !LogStart.containsConfiguration(group.resolve("current"))) {
            throw new IOException(file + " is damaged, and the log no longer contains the list of members");
        }
    }

    /** Makes the configuration in the last chunk of a snapshot durable in the directory that receives the snapshot. */
    public void storeWithReceivedSnapshot(InstallSnapshotRequestProto lastChunk) throws IOException {
        Path snapshot = Files.createDirectories(new ReceivedSnapshots(group).directoryOf(lastChunk));
        write(lastChunk.getLastRaftConfigurationLogEntryProto(), snapshot.resolve(NAME));
    }

    /** Stores the configuration of an installed snapshot, unless the file holds that one or a later one. */
    public synchronized void adoptReceived() throws IOException {
        for (Path snapshot : new ReceivedSnapshots(group).inPlace()) {
            LogEntryProto received = read(snapshot.resolve(NAME));
            if (received != null && received.getIndex() > storedIndex()) {
                write(received, file);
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
        long stored = storedIndex();
        long start = log.getStartIndex();
        long first = Math.max(stored + 1, start);
        if (stored >= currentIndex || start == RaftLog.INVALID_LOG_INDEX || first > appliedIndex) {
            return;
        }
        LogEntryHeader[] headers = log.getEntries(first, appliedIndex + 1);
        for (int i = headers.length - 1; i >= 0; i--) {
            if (headers[i].getLogEntryBodyCase() == LogEntryProto.LogEntryBodyCase.CONFIGURATIONENTRY) {
                write(log.get(headers[i].getIndex()), file);
                LOG.info("Stored the configuration of entry {}, which was missing in {}.", headers[i].getIndex(), file);
                return;
            }
        }
    }

    private long storedIndex() throws IOException {
        LogEntryProto stored = read(file);
        return stored == null ? RaftLog.INVALID_LOG_INDEX : stored.getIndex();
    }

    /** Returns null if the file is missing or holds no configuration. */
    static @Nullable LogEntryProto read(Path path) throws IOException {
        if (!Files.isRegularFile(path)) {
            return null;
        }
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(Files.readAllBytes(path));
            return entry.hasConfigurationEntry() ? entry : null;
        } catch (InvalidProtocolBufferException e) {
            LOG.warn("{} is damaged: {}", path, e.getMessage());
            return null;
        }
    }

    static void write(LogEntryProto entry, Path target) throws IOException {
        // Not Ratis' temporary name, which its apply thread may be using.
        Path draft = target.resolveSibling(NAME + ".new");
        Files.write(draft, entry.toByteArray());
        DurableFiles.syncFile(draft);
        Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(requireNonNull(target.getParent()));
    }
}
