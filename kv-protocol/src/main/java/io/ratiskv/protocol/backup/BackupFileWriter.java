package io.ratiskv.protocol.backup;

import static java.util.Objects.requireNonNull;

import io.ratiskv.protocol.BackupManifest;
import io.ratiskv.protocol.BackupPiece;
import io.ratiskv.protocol.platform.Platform;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;

/**
 * Writes a backup to a draft file, which gets its final name only when it is complete and durable. A draft that was
 * left behind can be resumed after its last intact record.
 *
 * <p>Thread: one.
 */
public final class BackupFileWriter implements AutoCloseable {
    private final Path draft;
    private final FileChannel channel;
    private final BackupStreamWriter content;

    private BackupFileWriter(Path draft, FileChannel channel, BackupStreamWriter content) {
        this.draft = draft;
        this.channel = channel;
        this.content = content;
    }

    /** Starts a draft, replacing any existing one. */
    public static BackupFileWriter begin(Path draft, BackupManifest manifest) throws IOException {
        FileChannel channel = locked(draft);
        try {
            requireDraft(draft, channel);
            channel.truncate(0);
            return new BackupFileWriter(
                    draft, channel, BackupStreamWriter.begin(Channels.newOutputStream(channel), manifest));
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Resumes a draft, after reading all of it. Returns empty if there is no draft or its manifest is incomplete.
     *
     * @throws IOException if another process is writing it, or if the file is not the draft of a backup
     */
    public static Optional<BackupFileWriter> resume(Path draft) throws IOException {
        if (!Files.exists(draft)) {
            return Optional.empty();
        }
        FileChannel channel = locked(draft);
        try {
            requireDraft(draft, channel);
            // Closed with the channel: a file that was opened a second time would take the lock with it when it is
            // closed.
            BackupFileReader reader = BackupFileReader.over(draft, Channels.newInputStream(channel));
            readWhatIsWhole(reader);
            channel.truncate(reader.position());
            channel.position(reader.position());
            return Optional.of(new BackupFileWriter(
                    draft,
                    channel,
                    new BackupStreamWriter(
                            Channels.newOutputStream(channel), reader.manifest(), reader.order(), reader.digest())));
        } catch (BackupFileException unusable) {
            channel.close();
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /** A draft starts with a prefix of a backup's header, or with zeros if a power failure lost what was written. */
    private static void requireDraft(Path draft, FileChannel channel) throws IOException {
        byte[] magic = BackupFormat.magic();
        ByteBuffer head = ByteBuffer.allocate(magic.length);
        while (head.hasRemaining() && channel.read(head, head.position()) >= 0) {
            // Short reads are read on.
        }
        byte[] found = Arrays.copyOf(head.array(), head.position());
        if (!Arrays.equals(found, Arrays.copyOf(magic, found.length))
                && !Arrays.equals(found, new byte[found.length])) {
            throw new FileAlreadyExistsException(
                    draft.toString(),
                    null,
                    "it is not a partial backup, and a backup is written there first: move it away, or"
                            + " choose another name");
        }
    }

    private static void readWhatIsWhole(BackupFileReader reader) throws IOException {
        try {
            while (!reader.order().isComplete() && reader.next() != null) {
                // Reading is the check.
            }
        } catch (BackupFileException cutOff) {
            if (cutOff.reason() != BackupFileException.Reason.CUT_OFF) {
                throw cutOff;
            }
        }
    }

    private static FileChannel locked(Path draft) throws IOException {
        FileChannel channel = opened(draft);
        FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            lock = null;
        }
        if (lock == null) {
            channel.close();
            throw new IOException("another process writes " + draft + "; wait for it, or choose another name");
        }
        return channel;
    }

    /**
     * A backup contains the whole store, so a new file is accessible only to its owner where the file system supports
     * that.
     */
    private static FileChannel opened(Path draft) throws IOException {
        Set<StandardOpenOption> options =
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        if (draft.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return FileChannel.open(
                    draft, options, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        return FileChannel.open(draft, options);
    }

    /** The writer of the draft's content. To complete the draft, call {@link #finish} instead of its method. */
    public BackupStreamWriter content() {
        return content;
    }

    public BackupManifest manifest() {
        return content.manifest();
    }

    /** Position, in the manifest, of the file that the next piece belongs to. */
    public int file() {
        return content.file();
    }

    /** The offset in that file at which the next piece starts. */
    public long offset() {
        return content.offset();
    }

    /** Bytes of the backup's files that are written. */
    public long bytes() {
        return content.bytes();
    }

    /** Whether every piece is there. */
    public boolean isComplete() {
        return content.isComplete();
    }

    /**
     * Appends the next piece.
     *
     * @throws BackupFileException if the piece is out of order, or completes a file that does not match its checksum;
     *     nothing is written
     */
    public void add(BackupPiece piece) throws IOException {
        content.add(piece);
    }

    /**
     * Completes the file, syncs it and gives it its final name.
     *
     * @throws FileAlreadyExistsException if the name is taken; the draft is kept
     */
    public void finish(Path target) throws IOException {
        if (Files.exists(target)) {
            throw new FileAlreadyExistsException(target.toString());
        }
        content.finish();
        channel.force(true);
        channel.close();
        Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
        Platform.CURRENT.syncDirectory(requireNonNull(target.toAbsolutePath().getParent()));
    }

    /** Closes the draft, and keeps what has been written. */
    @Override
    public void close() throws IOException {
        channel.close();
    }
}
