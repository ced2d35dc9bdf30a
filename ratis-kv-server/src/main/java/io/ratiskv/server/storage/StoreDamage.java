package io.ratiskv.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records that a file of an open store does not match its checksums. The store remains usable, because only reads of the
 * damaged blocks fail. Its owner decides whether it is discarded, since it may be the only copy of the other blocks.
 *
 * <p>Thread: any.
 */
public final class StoreDamage {
    private static final Logger LOG = LoggerFactory.getLogger(StoreDamage.class);

    private final Path flag;
    private final AtomicReference<@Nullable String> first = new AtomicReference<>();

    StoreDamage(Path flag) {
        this.flag = flag;
    }

    /** The first finding since the store was opened. */
    public Optional<String> found() {
        return Optional.ofNullable(first.get());
    }

    /** @param finding names the file */
    public void report(String finding) {
        if (first.compareAndSet(null, finding)) {
            LOG.error("The store is damaged: {}", finding);
        }
    }

    /** Prevents the store from being opened again if damage was found, so that the next start rebuilds it. */
    public void discardAtNextStart() throws IOException {
        String finding = first.get();
        if (finding != null) {
            Files.writeString(flag, finding + "\n");
        }
    }

    /** Like {@link #discardAtNextStart}, for a fault after which the store cannot be used any further. */
    public void discardAfter(StoreException fault) {
        try {
            if (fault.kind() == StoreException.Kind.CORRUPT) {
                discardAtNextStart();
            }
        } catch (IOException e) {
            fault.addSuppressed(e);
        }
    }
}
