package io.ratiskv.server.restore;

import io.ratiskv.protocol.BackupFile;
import io.ratiskv.protocol.BackupManifest;
import io.ratiskv.protocol.BackupPiece;
import io.ratiskv.protocol.backup.BackupFileException;
import io.ratiskv.protocol.backup.BackupFileReader;
import io.ratiskv.protocol.platform.FileTrees;
import io.ratiskv.server.apply.RestoredStateInit;
import io.ratiskv.server.apply.StateCopy;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.raft.disk.DurableFiles;
import io.ratiskv.server.restore.RestoreRefused.Reason;
import io.ratiskv.server.storage.UnknownFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;

/** The files of a backup, unpacked into their own directory after every byte of the backup has been verified. */
final class UnpackedBackup implements AutoCloseable {
    /** Format of a member's snapshot, which the files of a backup are. */
    static final int FORMAT = 1;

    private final Path directory;
    private final BackupManifest manifest;
    private final byte[] sha256;

    private UnpackedBackup(Path directory, BackupManifest manifest, byte[] sha256) {
        this.directory = directory;
        this.manifest = manifest;
        this.sha256 = sha256;
    }

    /** The manifest of a backup, if this build can use it. */
    static BackupManifest manifestOf(Path file) throws IOException, RestoreRefused {
        try (BackupFileReader reader = BackupFileReader.open(file)) {
            return known(file, reader.manifest());
        } catch (BackupFileException e) {
            throw RestoreRefused.of(e);
        }
    }

    /**
     * Reads a backup to its end.
     *
     * @param directory must not exist, its parent must; deleted when this is closed, or if this fails
     */
    static UnpackedBackup of(Path file, Path directory, RestoreProgress steps) throws IOException, RestoreRefused {
        Files.createDirectory(directory, FileTrees.ownerOnly(directory));
        try (BackupFileReader reader = BackupFileReader.open(file)) {
            BackupManifest manifest = known(file, reader.manifest());
            unpack(reader, manifest, directory, Files.size(file), steps);
            return new UnpackedBackup(directory, manifest, reader.sha256());
        } catch (BackupFileException e) {
            DurableFiles.deleteTree(directory);
            throw RestoreRefused.of(e);
        } catch (IOException | RuntimeException | RestoreRefused e) {
            DurableFiles.deleteTree(directory);
            throw e;
        }
    }

    BackupManifest manifest() {
        return manifest;
    }

    byte[] sha256() {
        return sha256.clone();
    }

    Path directory() {
        return directory;
    }

    /** Opens the files as a store, reads every row, and compares what is counted with the manifest. */
    void requireTrue(StateLimits limits) throws RestoreRefused {
        StateCopy found;
        try {
            found = RestoredStateInit.inspect(directory, limits);
        } catch (RuntimeException e) {
            throw UnknownFormatException.in(e)
                    .map(RestoreRefused::of)
                    .orElseGet(() -> new RestoreRefused(
                            Reason.WRONG_STATE,
                            "the backup's bytes are as they were written, but no store can be opened from them: "
                                    + e.getMessage()));
        }
        requireSame("keys", manifest.getKeys(), found.keys());
        requireSame("revision", manifest.getRevision(), found.state().revision());
        requireSame(
                "compact revision", manifest.getCompactRevision(), found.state().compactRevision());
        requireSame("log index", manifest.getIndex(), found.position().index());
        requireSame("state hash", manifest.getStateHash(), found.state().stateHash());
    }

    @Override
    public void close() throws IOException {
        DurableFiles.deleteTree(directory);
    }

    static void requireFormat(String subject, int format) throws RestoreRefused {
        if (format != FORMAT) {
            throw RestoreRefused.of(
                    new UnknownFormatException(subject, Integer.toUnsignedString(format), "format " + FORMAT));
        }
    }

    private static BackupManifest known(Path file, BackupManifest manifest) throws RestoreRefused {
        requireFormat("the backup " + file + " of version " + manifest.getVersion(), manifest.getFormat());
        for (BackupFile one : manifest.getFilesList()) {
            if (!isFileName(one.getName())) {
                throw new RestoreRefused(
                        Reason.DAMAGED, "the backup " + file + " names a file that no store has: " + one.getName());
            }
        }
        return manifest;
    }

    static boolean isFileName(String name) {
        return name.matches("[A-Za-z0-9][A-Za-z0-9._-]*");
    }

    private static void unpack(
            BackupFileReader reader, BackupManifest manifest, Path directory, long total, RestoreProgress steps)
            throws IOException {
        Map<Integer, FileChannel> open = new HashMap<>();
        try {
            for (BackupFile empty : manifest.getFilesList()) {
                Files.createFile(directory.resolve(empty.getName()));
            }
            for (BackupPiece piece = reader.next(); piece != null; piece = reader.next()) {
                FileChannel channel = open.get(piece.getFile());
                if (channel == null) {
                    // One after the other: those before it are whole.
                    closeAll(open);
                    String name = manifest.getFiles(piece.getFile()).getName();
                    channel = FileChannel.open(directory.resolve(name), StandardOpenOption.WRITE);
                    open.put(piece.getFile(), channel);
                }
                ByteBuffer data = piece.getData().asReadOnlyByteBuffer();
                while (data.hasRemaining()) {
                    channel.write(data);
                }
                steps.at("reading", reader.position(), total);
            }
        } finally {
            closeAll(open);
        }
    }

    private static void closeAll(Map<Integer, FileChannel> open) throws IOException {
        for (FileChannel channel : open.values()) {
            channel.close();
        }
        open.clear();
    }

    private static void requireSame(String what, long stated, long found) throws RestoreRefused {
        if (stated != found) {
            throw new RestoreRefused(
                    Reason.WRONG_STATE,
                    "the backup's bytes are as they were written, but its store has " + what + " " + found
                            + " where its manifest has " + stated);
        }
    }
}
