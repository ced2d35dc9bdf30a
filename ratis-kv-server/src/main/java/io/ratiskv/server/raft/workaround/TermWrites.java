package io.ratiskv.server.raft.workaround;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.util.TimeDuration;

/**
 * Wraps the file of the term and vote, so that an election completes on slow disks.
 *
 * <p>The file's name is synced in the background after each write, so a candidate collects its votes meanwhile.
 *
 * <p>Ratis 3.3.1 gives an election one election timeout, although each vote takes two syncs. A member that has voted
 * therefore waits longer, in proportion to its own write. Other disks may be slower still, so each further term without
 * a leader adds one more timeout. No vote is awaited for longer than Raft's request timeout.
 *
 * <p>Test: {@code SlowDiskIT}. Can go when Ratis syncs the name, and adapts its timeout.
 *
 * <p>Thread: any; {@link ElectionFence} allows one write at a time.
 */
public final class TermWrites implements RaftStorageMetadataFile {
    /** A voter's two syncs, and one for their variation. */
    private static final int SYNCS_AWAITED = 3;

    private final RaftServer.Division division;
    private final RaftStorageMetadataFile file;
    private final Supplier<CompletableFuture<Void>> syncNames;
    private volatile CompletableFuture<Void> durable = CompletableFuture.completedFuture(null);
    private volatile int failedElections;

    private TermWrites(
            RaftServer.Division division, RaftStorageMetadataFile file, Supplier<CompletableFuture<Void>> syncNames) {
        this.division = division;
        this.file = file;
        this.syncNames = syncNames;
    }

    /** Takes the place of Ratis' file, whose name must be durable. */
    public static TermWrites install(
            RaftServer.Division division, RaftStorage storage, Supplier<CompletableFuture<Void>> syncNames) {
        TermWrites writes = new TermWrites(division, storage.getMetadataFile(), syncNames);
        RatisInternals.replaceTermFile(storage, writes);
        return writes;
    }

    @Override
    public RaftStorageMetadata getMetadata() throws IOException {
        return file.getMetadata();
    }

    @Override
    public void persist(RaftStorageMetadata metadata) throws IOException {
        // Published first, so that a thread that sees the new term also waits for its name.
        CompletableFuture<Void> written = new CompletableFuture<>();
        durable = written.thenCompose(done -> syncNames.get());
        long begun = System.nanoTime();
        try {
            file.persist(metadata);
        } finally {
            written.complete(null);
        }
        if (!metadata.getVotedFor().toString().isEmpty()) {
            extendElectionTimeout(System.nanoTime() - begun);
        }
    }

    private void extendElectionTimeout(long writeNanos) {
        int failed = failedElections;
        failedElections = failed + 1;
        TimeDuration min = division.properties().minRpcTimeout();
        TimeDuration extension = TimeDuration.min(
                min.multiply(failed).add(SYNCS_AWAITED * writeNanos / 1_000_000, TimeUnit.MILLISECONDS),
                RaftServerConfigKeys.Rpc.requestTimeout(division.getRaftServer().getProperties()));
        new RatisInternals(division)
                .useElectionTimeout(
                        min.add(extension),
                        division.properties().maxRpcTimeout().add(extension));
    }

    /** To be called when this member learns of a leader. */
    public void leaderChanged() {
        failedElections = 0;
    }

    /** Completes when the term and vote that were last written would survive a power failure. */
    public CompletableFuture<Void> durable() {
        return durable;
    }
}
