package io.ratiskv.server.raft.disk;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.platform.Threads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the tables of a leader's snapshot that this member already has, from interrupted transfers or in its own
 * snapshots, so that the leader need not send them. It hard-links them into the directory of the next transfer.
 *
 * <p>A table counts only if its name, its size and the CRC-32C of its content match the leader's manifest. The content
 * is read before every transfer, because members use the same names for different tables, and a kept table may be
 * damaged. If the leader takes a newer snapshot during that time and asks again, only the remaining tables are read.
 *
 * <p>Thread: any. Tables are read on its own, {@code kept-tables}.
 */
public final class KeptTables implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KeptTables.class);
    private static final Pattern TABLE = Pattern.compile("\\d{1,18}\\.sst");
    private static final KeptTablesResponse PENDING =
            KeptTablesResponse.newBuilder().setPending(true).build();

    /** A request is answered after this time at the latest, so that the leader can tell work from silence. */
    private static final long RESPONSE_MILLIS_MAX = 2_000;

    /** For this long, the result of a search that no transfer has used spares reading the same tables again. */
    private static final Duration VALID_FOR = Duration.ofMinutes(10);

    private static final long CLOSE_SECONDS = 2;

    private final ReceivedSnapshots received;
    // Its queue holds at most one search that is not cancelled.
    private final ExecutorService thread = Executors.newSingleThreadExecutor(Threads.named("kept-tables"));
    /** The only search whose result a transfer may use. Guarded by this. */
    private @Nullable Search current;

    /** @param group Ratis' directory of the group */
    public KeptTables(Path group) {
        this.received = new ReceivedSnapshots(group);
    }

    /** Starts a search unless one is running, or has a valid result for this snapshot. Never blocks. */
    public synchronized CompletableFuture<KeptTablesResponse> find(SnapshotManifest snapshot) {
        Search search = current;
        if (search == null || (search.result.isDone() && !(search.isValid() && search.snapshot.equals(snapshot)))) {
            Search previous = search;
            Search next = new Search(snapshot);
            thread.execute(() -> next.run(previous));
            search = next;
            current = next;
        }
        boolean sameSnapshot = search.snapshot.equals(snapshot);
        return search.result
                .thenApply(response -> sameSnapshot ? response : PENDING)
                .completeOnTimeout(PENDING, RESPONSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }

    /**
     * Ends the current search, because a transfer begins.
     *
     * @return the tables that were linked for this transfer; empty if it is not the one that the search has named
     */
    public synchronized Set<SnapshotFile> takeFor(String transferId) {
        Search search = current;
        current = null;
        if (search == null) {
            return Set.of();
        }
        search.result.cancel(false);
        return search.isValid() && search.transferId.equals(transferId) ? search.tables : Set.of();
    }

    /**
     * Deletes the transfers that an applied entry has made obsolete, but not during a search. The leader may offer a
     * snapshot that this member has just installed, and would send every table that the search could not link.
     */
    public void deleteUpTo(long appliedIndex) throws IOException {
        received.deleteUpTo(appliedIndex, this::isSearching);
    }

    private synchronized boolean isSearching() {
        return current != null && !current.result.isDone();
    }

    @Override
    public void close() {
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("A kept table is still being read; the member stops without waiting for it.");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Search {
        private final SnapshotManifest snapshot;
        private final String transferId = UUID.randomUUID().toString();
        private final Path directory;
        private final CompletableFuture<KeptTablesResponse> result = new CompletableFuture<>();
        // Both are written before the result, and read after it.
        private final Set<SnapshotFile> tables = new HashSet<>();
        private long endedNanos;

        Search(SnapshotManifest snapshot) {
            this.snapshot = snapshot;
            this.directory = received.directoryOf(transferId, snapshot.getTerm(), snapshot.getIndex());
        }

        boolean isValid() {
            return result.isDone() && !result.isCancelled() && System.nanoTime() - endedNanos < VALID_FOR.toNanos();
        }

        /** @param previous a search that has ended, and that no transfer has used or will use */
        void run(@Nullable Search previous) {
            try {
                BitSet kept = linkTables(previous != null && previous.isValid() ? previous : null);
                if (previous != null) {
                    received.delete(previous.transferId);
                }
                if (kept.isEmpty()) {
                    received.delete(transferId);
                }
                endedNanos = System.nanoTime();
                result.complete(KeptTablesResponse.newBuilder()
                        .setTransferId(kept.isEmpty() ? "" : transferId)
                        .setKept(ByteString.copyFrom(kept.toByteArray()))
                        .build());
            } catch (IOException | RuntimeException | Error e) {
                LOG.warn("No kept tables are used for the leader's snapshot: {}", e.toString());
                tables.clear();
                endedNanos = System.nanoTime();
                result.complete(KeptTablesResponse.getDefaultInstance());
            }
        }

        private BitSet linkTables(@Nullable Search verified) throws IOException {
            List<Path> sources = received.withTables();
            Files.createDirectories(directory);
            BitSet kept = new BitSet();
            for (int i = 0; i < snapshot.getFilesCount() && !result.isCancelled(); i++) {
                if (Thread.currentThread().isInterrupted()) {
                    throw new InterruptedIOException("the member stops");
                }
                SnapshotFile table = snapshot.getFiles(i);
                if (TABLE.matcher(table.getName()).matches() && link(table, verified, sources)) {
                    tables.add(table);
                    kept.set(i);
                }
            }
            return kept;
        }

        private boolean link(SnapshotFile table, @Nullable Search verified, List<Path> sources) throws IOException {
            if (verified != null && verified.tables.contains(table) && linkFrom(verified.directory, table, false)) {
                return true;
            }
            for (Path source : sources) {
                if (linkFrom(source, table, true)) {
                    return true;
                }
            }
            return false;
        }

        /** Verifies the link and not the source, which another transfer may replace at any time. */
        private boolean linkFrom(Path source, SnapshotFile table, boolean verify) throws IOException {
            Path file = source.resolve(table.getName());
            if (file.toFile().length() != table.getSize()) {
                return false;
            }
            Path link = directory.resolve(table.getName());
            try {
                Files.createLink(link, file);
                if (verify) {
                    SnapshotManifests.verifyFile(directory, table);
                }
                return true;
            } catch (SnapshotDamagedException e) {
                LOG.info("{} differs from the leader's table of that name, and is not used.", file);
            } catch (IOException e) {
                LOG.warn("{} cannot be used for the leader's snapshot: {}", file, e.toString());
            }
            Files.deleteIfExists(link);
            return false;
        }
    }
}
