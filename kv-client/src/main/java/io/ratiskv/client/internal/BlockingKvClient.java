package io.ratiskv.client.internal;

import static io.ratiskv.client.internal.cluster.BlockingCalls.await;

import io.ratiskv.client.AccessControl;
import io.ratiskv.client.Admin;
import io.ratiskv.client.ArchiveSource;
import io.ratiskv.client.AsyncKvClient;
import io.ratiskv.client.Backup;
import io.ratiskv.client.BackupCheck;
import io.ratiskv.client.BackupProgress;
import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.ClientSettings;
import io.ratiskv.client.CompactResult;
import io.ratiskv.client.History;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Leases;
import io.ratiskv.client.Member;
import io.ratiskv.client.MemberFigures;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.MembershipProgress;
import io.ratiskv.client.ProtectedRange;
import io.ratiskv.client.Queues;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Resolution;
import io.ratiskv.client.RevisionTimes;
import io.ratiskv.client.SessionExpiredException;
import io.ratiskv.client.SessionInfo;
import io.ratiskv.client.StateHash;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchList;
import io.ratiskv.client.WatchStream;
import io.ratiskv.client.internal.access.ClusterAccess;
import io.ratiskv.client.internal.access.GrantsCache;
import io.ratiskv.client.internal.backup.ArchiveRequests;
import io.ratiskv.client.internal.backup.BackupDownload;
import io.ratiskv.client.internal.cluster.BlockingCalls;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.codec.AdminRpcs;
import io.ratiskv.client.internal.codec.QueueRpcs;
import io.ratiskv.client.internal.connection.ConnectedCluster;
import io.ratiskv.client.internal.kv.BlockingKv;
import io.ratiskv.client.internal.lease.ClientLeases;
import io.ratiskv.client.internal.local.KnownGrants;
import io.ratiskv.client.internal.queue.ClientQueues;
import io.ratiskv.client.internal.watch.BlockingWatchStream;
import io.ratiskv.client.internal.watch.WatchSubscription;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/**
 * Implements {@link KvClient} as a thin blocking layer over the {@link Cluster}, and creates and closes the client's
 * other parts.
 */
public final class BlockingKvClient extends BlockingKv implements KvClient, KnownGrants {
    private static final Duration INTERRUPTED_DRAIN_MAX = Duration.ofSeconds(1);

    private final ClientLeases leases;
    private final ClientQueues queues;
    private final AsyncClient async;
    private final GrantsCache grants;

    private BlockingKvClient(ClientSettings settings, Cluster cluster, CallOptions options) {
        super(cluster, options);
        this.leases = new ClientLeases(cluster, options);
        this.queues = new ClientQueues(settings, cluster, options, leases);
        this.async = new AsyncClient(cluster, options.waiting(false), leases);
        this.grants = new GrantsCache(cluster, options);
    }

    public static KvClient over(ClientSettings settings) {
        return over(settings, new ConnectedCluster(settings));
    }

    public static KvClient over(ClientSettings settings, Cluster cluster) {
        return new BlockingKvClient(
                settings,
                cluster,
                new CallOptions(
                        settings.deadline(),
                        settings.consistency(),
                        0,
                        true,
                        List.of(),
                        settings.traceParent().orElse(() -> null),
                        settings.observer().orElse(null),
                        "",
                        OptionalLong.empty()));
    }

    @Override
    public AsyncKvClient async() {
        return async;
    }

    @Override
    public Admin admin() {
        return new BlockingAdmin(cluster, options);
    }

    @Override
    public Leases leases() {
        return leases;
    }

    @Override
    public Queues queues() {
        return queues;
    }

    @Override
    public AccessControl accessControl() {
        return new ClusterAccess(cluster, options);
    }

    @Override
    public Optional<Reader> readerOf(List<KeyRange> keys) {
        return grants.readerOf(keys);
    }

    @Override
    public WatchStream watch(Watch watch) {
        return new BlockingWatchStream(cluster, watch, options);
    }

    @Override
    public Flow.Publisher<WatchItem> publish(Watch watch) {
        return WatchSubscription.publisher(cluster, watch, options);
    }

    @Override
    public Duration watchLag() {
        return cluster.watchLag();
    }

    @Override
    public long historyChanges() {
        return cluster.historyChanges();
    }

    @Override
    public Resolution resolve(RequestId requestId) {
        return BlockingCalls.awaitAfterInterrupt(cluster.resolve(requestId, options));
    }

    @Override
    public List<RequestId> unresolved() {
        return await(cluster.unresolved(options));
    }

    @Override
    public void abandon(RequestId requestId) {
        cluster.abandon(requestId);
    }

    @Override
    public String identity() {
        return cluster.identity();
    }

    @Override
    public void close() {
        close(options.deadline());
    }

    @Override
    public void close(Duration drain) {
        // A cancelled job must end soon, but should not leave its keys behind.
        boolean interrupted = Thread.interrupted();
        try {
            closeWithin(interrupted && drain.compareTo(INTERRUPTED_DRAIN_MAX) > 0 ? INTERRUPTED_DRAIN_MAX : drain);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void closeWithin(Duration drain) {
        long endNanos = cluster.scheduler().nanoTime() + drain.toNanos();
        // Consumers first: their handlers make calls.
        queues.close(drain);
        // Leases last: a write that was started under a lock must complete, or be known to be lost, before the next
        // holder acquires the lock.
        boolean done = cluster.drain(left(endNanos));
        leases.close(done, left(endNanos));
        cluster.close(left(endNanos));
    }

    private Duration left(long endNanos) {
        return Duration.ofNanos(Math.max(0, endNanos - cluster.scheduler().nanoTime()));
    }

    private record BlockingAdmin(Cluster cluster, CallOptions options) implements Admin {
        private static final int SESSIONS_LISTED_MAX = 1_000;

        private <T> T call(Rpc<T> rpc) {
            return await(cluster.call(rpc, options));
        }

        @Override
        public CompactResult compact(long revision) {
            return call(AdminRpcs.compact(revision));
        }

        @Override
        public MemberStatus status(String endpoint) {
            return call(AdminRpcs.status(endpoint));
        }

        @Override
        public MemberFigures figures(String endpoint) {
            return call(AdminRpcs.figures(endpoint));
        }

        @Override
        public List<Member> members() {
            return call(AdminRpcs.members());
        }

        @Override
        public String clusterId() {
            return call(AdminRpcs.clusterId());
        }

        @Override
        public History history() {
            return call(AdminRpcs.history());
        }

        @Override
        public void acceptRestore() {
            call(QueueRpcs.acceptRestore());
        }

        @Override
        public StateHash hash(String endpoint) {
            return call(AdminRpcs.hash(endpoint));
        }

        @Override
        public long snapshot(String endpoint) {
            return call(AdminRpcs.snapshot(endpoint));
        }

        @Override
        public Backup backup(Path file, Consumer<BackupProgress> progress) throws IOException {
            return backup(file, "", progress);
        }

        @Override
        public Backup backup(Path file, String endpoint, Consumer<BackupProgress> progress) throws IOException {
            return backup(file, endpoint, progress, downloaded -> {});
        }

        @Override
        public Backup backup(Path file, String endpoint, Consumer<BackupProgress> progress, BackupCheck check)
                throws IOException {
            return new BackupDownload(cluster, options, endpoint, progress).toFile(file, check);
        }

        @Override
        public Backup streamBackup(OutputStream out, String endpoint, Consumer<BackupProgress> progress)
                throws IOException {
            return new BackupDownload(cluster, options, endpoint, progress).toStream(out);
        }

        @Override
        public ArchiveSource archiveSource() {
            return new ArchiveRequests(cluster, options);
        }

        @Override
        public WatchList watches(String endpoint) {
            return call(AdminRpcs.watches(endpoint));
        }

        @Override
        public boolean protect(KeyRange keys) {
            return call(AdminRpcs.protect(keys, false)).changed();
        }

        @Override
        public boolean unprotect(KeyRange keys) {
            return call(AdminRpcs.protect(keys, true)).changed();
        }

        @Override
        public RevisionTimes revisionTimes() {
            return call(AdminRpcs.revisionTimes());
        }

        @Override
        public List<SessionInfo> sessions(int limit) {
            if (limit < 1 || limit > SESSIONS_LISTED_MAX) {
                throw new InvalidArgumentException("limit", "must be 1 to " + SESSIONS_LISTED_MAX + ", is " + limit);
            }
            return call(AdminRpcs.sessions(limit));
        }

        @Override
        public boolean closeSession(long id) {
            try {
                // A member's response to closing does not tell whether the session existed.
                call(AdminRpcs.requireSession(id));
            } catch (SessionExpiredException none) {
                return false;
            }
            try {
                call(AdminRpcs.closeSession(id));
                return true;
            } catch (UnavailableException | ClientClosedException unanswered) {
                throw unanswered.ofUnfinishedChange();
            }
        }

        @Override
        public List<ProtectedRange> protectedRanges() {
            return call(AdminRpcs.protectedRanges());
        }

        @Override
        public boolean change(MembershipChange change, Consumer<MembershipProgress> progress) {
            return BlockingCalls.awaitSteps(MembershipChangeDriver.take(cluster, options, change, progress));
        }
    }
}
