package io.ratiskv.server.raft.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The position of the {@link SnapshotVerifier}'s latest pass, stored as one line next to the snapshots. The file is not
 * synced: without it, a new pass begins.
 *
 * @param done the number of the last table that was verified
 * @param last the number of the last table that belongs to the pass
 */
record VerificationProgress(Instant begun, long done, long last) {
    static final String FILE_NAME = "verified";

    private static final Logger LOG = LoggerFactory.getLogger(VerificationProgress.class);
    private static final VerificationProgress NEVER = new VerificationProgress(Instant.EPOCH, 0, 0);

    static VerificationProgress read(Path directory) {
        Path file = directory.resolve(FILE_NAME);
        if (!Files.exists(file)) {
            return NEVER;
        }
        try {
            String[] words = Files.readString(file).strip().split(" ", -1);
            return new VerificationProgress(
                    Instant.parse(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2]));
        } catch (IOException | RuntimeException e) {
            LOG.info("{} is unreadable, so the verification of tables begins again: {}", file, e.toString());
            return NEVER;
        }
    }

    void write(Path directory) throws IOException {
        Path draft = directory.resolve(FILE_NAME + ".tmp");
        Files.writeString(draft, begun + " " + done + " " + last + "\n");
        Files.move(draft, directory.resolve(FILE_NAME), StandardCopyOption.ATOMIC_MOVE);
    }

    boolean isComplete() {
        return done >= last;
    }
}
