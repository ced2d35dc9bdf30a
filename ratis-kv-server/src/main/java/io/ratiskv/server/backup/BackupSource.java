package io.ratiskv.server.backup;

import io.ratiskv.protocol.BackupManifest;
import io.ratiskv.server.consensus.Refusal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Provides the state that backups copy. Implemented by the composition root. */
public interface BackupSource {
    /**
     * Runs {@code ready} once the state here holds everything that was acknowledged before this call, or
     * {@code refused}. Either runs on any thread and must not block.
     */
    void whenFresh(long deadlineNanos, Runnable ready, Consumer<Refusal> refused);

    /** Why there is no space for a copy, if so. Never blocks. */
    Optional<Refusal> noSpace();

    /**
     * Copies the state as it is now. Blocks.
     *
     * @param target must not exist; its parent must
     * @return what the copy holds, without its files
     * @throws io.ratiskv.server.consensus.NotAppendedException if there is no state now
     */
    BackupManifest.Builder copy(Path target) throws IOException;

    /** The CRC-32C of those files of a copy that need not be read to compute it. Blocks. */
    Map<Path, Integer> knownChecksums(List<Path> files) throws IOException;

    /** Fails if another file of a copy was already damaged when its CRC-32C was computed. Blocks. */
    void verify(Path file) throws IOException;
}
