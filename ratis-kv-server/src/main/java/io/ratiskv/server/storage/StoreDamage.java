package io.ratiskv.server.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records that an open store is damaged, also for its next start. The store remains usable, because only reads of the
 * damaged part fail. Its owner decides whether it is discarded, since it may be the only copy of the other parts.
 *
 * <p>Thread: any.
 */
public final class StoreDamage {
    private static final Logger LOG = LoggerFactory.getLogger(StoreDamage.class);

    private final Path record;
    private final Path flag;
    private volatile @Nullable String first;
    private Runnable whenFound = () -> {};
    private boolean isClosed;

    /**
     * @param record the file that holds the finding for the next start
     * @param flag the file that prevents the store from being opened
     */
    StoreDamage(Path record, Path flag) {
        this.record = record;
        this.flag = flag;
    }

    /** The first finding, which may be from before the store was opened. */
    public Optional<String> found() {
        return Optional.ofNullable(first);
    }

    /** @param finding names the file or the row */
    public synchronized void report(String finding) {
        if (first != null) {
            return;
        }
        first = finding;
        LOG.error("The store is damaged: {}", finding);
        if (isClosed) {
            return; // The directory may hold another store by now.
        }
        whenFound.run();
        try {
            Files.writeString(record, finding + "\n");
        } catch (IOException e) {
            LOG.warn("The damage could not be recorded in {}, so the next start must find it again.", record, e);
        }
    }

    /** Reports the fault if it is damage, including rows that match their checksums but are missing or unreadable. */
    public boolean reportIfCorrupt(StoreException fault) {
        boolean isCorrupt = fault.kind() == StoreException.Kind.CORRUPT;
        if (isCorrupt) {
            report(String.valueOf(fault.getMessage()));
        }
        return isCorrupt;
    }

    /** Prevents the store from being opened again if damage was found. Call it only if the store can be rebuilt. */
    public void discardAtNextStart() throws IOException {
        String finding = first;
        if (finding != null) {
            Files.writeString(flag, finding + "\n");
        }
    }

    /** Loads the finding of an earlier process. */
    synchronized void load() throws IOException {
        if (Files.exists(record)) {
            // Lenient decoding, because the disk is suspect.
            first = new String(Files.readAllBytes(record), StandardCharsets.UTF_8).strip();
            LOG.error("The store is damaged, according to {}: {}", record, first);
        }
    }

    /** Runs the action as soon as damage is known, but never after {@link #close}. */
    synchronized void whenFound(Runnable action) {
        whenFound = action;
        if (first != null) {
            action.run();
        }
    }

    synchronized void close() {
        isClosed = true;
    }
}
