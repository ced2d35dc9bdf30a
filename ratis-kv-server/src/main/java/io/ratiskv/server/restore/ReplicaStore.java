package io.ratiskv.server.restore;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.RevisionLimitException;
import io.ratiskv.server.apply.StateCopy;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.apply.UnknownFormatException;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.raft.disk.DurableFiles;
import io.ratiskv.server.raft.disk.StandbySnapshot;
import io.ratiskv.server.restore.RestoreRefused.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * A store outside any cluster, to which a base and the log of an archive are applied.
 *
 * <pre>
 * store/      the state after a prefix of the log
 * snapshot/   its last synced tables with their checksums, so that a promotion need not read them
 * *.tmp/      work in progress
 * </pre>
 *
 * <p>Thread: one.
 */
final class ReplicaStore implements AutoCloseable {
    private static final int SCRUB_CHANGES = 2_048;

    private final Path store;
    private final Path snapshot;
    private final Path incoming;
    private final Path scratch;
    private final StateLimits limits;
    private @Nullable ReplicatedState state;
    private boolean isAtLimit;
    private long syncedIndex = -1;

    ReplicaStore(Path home, StateLimits limits) throws IOException {
        this.store = home.resolve("store");
        this.snapshot = home.resolve("snapshot");
        this.incoming = home.resolve("base.tmp");
        this.scratch = home.resolve("scratch.tmp");
        this.limits = limits;
        Files.createDirectories(home);
        DurableFiles.deleteTree(incoming);
        DurableFiles.deleteTree(scratch);
        this.state = Files.isDirectory(store) ? ReplicatedState.open(store, limits) : null;
    }

    /** The last entry applied; -1 if there is no store yet. */
    long index() {
        return state == null ? -1 : state.applied().index();
    }

    long revision() {
        return state == null ? 0 : state.revision();
    }

    boolean isAtLimit() {
        return isAtLimit;
    }

    Path snapshot() {
        return snapshot;
    }

    void beginBase(int format, long bytes) throws IOException, RestoreRefused {
        if (format != UnpackedBackup.FORMAT) {
            throw new RestoreRefused(
                    Reason.UNKNOWN_FORMAT,
                    "the base holds files of format " + format + ", and this build reads format "
                            + UnpackedBackup.FORMAT + ": use the cluster's version");
        }
        DurableFiles.deleteTree(incoming);
        Files.createDirectory(incoming);
        long free = Files.getFileStore(incoming).getUsableSpace();
        if (free < bytes) {
            throw new RestoreRefused(
                    Reason.NO_ROOM,
                    "the base needs " + bytes + " bytes at " + incoming + ", and " + free + " are free");
        }
    }

    void addToFile(String name, byte[] part) throws IOException, RestoreRefused {
        if (!UnpackedBackup.isFileName(name)) {
            throw new RestoreRefused(Reason.DAMAGED, "the base names a file that no store has: " + name);
        }
        Files.write(incoming.resolve(name), part, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    void endBase(long index, long revision, long hash) throws IOException, RestoreRefused {
        DurableFiles.syncTree(incoming);
        try (ReplicatedState base = ReplicatedState.open(incoming, limits)) {
            requireState(base, index, revision, hash);
        }
        close();
        if (Files.exists(store)) {
            Files.move(store, scratch);
        }
        Files.move(incoming, store);
        DurableFiles.syncDirectory(Objects.requireNonNull(store.toAbsolutePath().getParent()));
        DurableFiles.deleteTree(scratch);
        DurableFiles.deleteTree(snapshot);
        state = ReplicatedState.open(store, limits);
    }

    /** @param commands empty for Raft's own entries */
    void apply(long term, long index, byte[] commands, long revisionMax) throws IOException, RestoreRefused {
        if (isAtLimit) {
            return;
        }
        if (index != index() + 1) {
            throw new RestoreRefused(Reason.DAMAGED, "entry " + index + " does not follow entry " + index());
        }
        if (commands.length == 0) {
            open().applyNothing(term, index);
            return;
        }
        CommandBatch batch = CommandBatch.parseFrom(commands);
        try {
            open().apply(term, index, batch, revisionMax);
        } catch (RevisionLimitException limit) {
            applyPart(term, index, batch, limit.commands());
        } catch (UnknownFormatException e) {
            throw new RestoreRefused(
                    Reason.UNKNOWN_FORMAT,
                    "entry " + index + " has format " + batch.getFormat() + ", and this build reads "
                            + limits.formats().words() + ": use the cluster's version");
        }
    }

    /** Works on a copy, because a standby could not continue from a part of an entry if its promotion fails. */
    private void applyPart(long term, long index, CommandBatch batch, OptionalInt commands) throws IOException {
        isAtLimit = true;
        close();
        try (ReplicatedState before = ReplicatedState.open(store, limits)) {
            before.checkpoint(incoming);
        }
        state = ReplicatedState.open(incoming, limits);
        if (commands.isPresent()) {
            state.apply(
                    term,
                    index,
                    batch.toBuilder()
                            .clearCommands()
                            .addAllCommands(batch.getCommandsList().subList(0, commands.getAsInt()))
                            .build());
        }
    }

    void verify(long index, long revision, long hash) throws RestoreRefused {
        if (!isAtLimit) {
            requireState(open(), index, revision, hash);
        }
    }

    private static void requireState(ReplicatedState state, long index, long revision, long hash)
            throws RestoreRefused {
        if (state.applied().index() != index || state.revision() != revision || state.stateHash() != hash) {
            throw new RestoreRefused(
                    Reason.WRONG_STATE,
                    String.format(
                            Locale.ROOT,
                            "the archive does not lead to the cluster's state: after entry %d, the cluster had revision %d and"
                                    + " hash %016x, but the replay has revision %d and hash %016x after entry %d. Compare the members"
                                    + " with 'kvctl check', and restore an earlier point or from a later base",
                            index,
                            revision,
                            hash,
                            state.revision(),
                            state.stateHash(),
                            state.applied().index()));
        }
    }

    /** Deletes the history that the applied entries have compacted, as a member does. */
    void scrub() {
        while (state != null && state.scrub(SCRUB_CHANGES)) {
            // Each call deletes a slice.
        }
    }

    void sync() throws IOException {
        if (state != null && !isAtLimit && index() != syncedIndex) {
            StateCopy copy = checkpoint(scratch);
            StandbySnapshot.replace(
                    scratch,
                    snapshot,
                    "",
                    copy.position().term(),
                    copy.position().index());
            syncedIndex = copy.position().index();
        }
    }

    /** @param target must not exist; its parent must */
    StateCopy checkpoint(Path target) {
        open().flush();
        return open().checkpoint(target);
    }

    private ReplicatedState open() {
        if (state == null) {
            throw new IllegalArgumentException("no base has been loaded yet, so there is no state");
        }
        return state;
    }

    @Override
    public void close() {
        ReplicatedState closing = state;
        state = null;
        if (closing != null) {
            closing.close();
        }
    }
}
