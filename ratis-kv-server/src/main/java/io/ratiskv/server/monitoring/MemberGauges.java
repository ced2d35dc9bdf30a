package io.ratiskv.server.monitoring;

import io.ratiskv.protocol.History;
import io.ratiskv.server.apply.StateStatistics;
import io.ratiskv.server.apply.StateSummary;
import io.ratiskv.server.backup.BackupService;
import io.ratiskv.server.compaction.SpaceMonitor;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.http.Health;
import io.ratiskv.server.metrics.RatisMetrics;
import io.ratiskv.server.metrics.RatisMetrics.Sample;
import io.ratiskv.server.metrics.ServerMetrics;
import io.ratiskv.server.metrics.StateMetrics;
import io.ratiskv.server.metrics.StorageMetrics;
import io.ratiskv.server.metrics.WatchMetrics;
import io.ratiskv.server.propose.WriteBatcher;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.raft.disk.LogWrites;
import io.ratiskv.server.raft.disk.UnarchivedLog;
import io.ratiskv.server.read.ReadService;
import io.ratiskv.server.space.SpaceLevel;
import io.ratiskv.server.storage.StoreStatistics;
import io.ratiskv.server.tls.HandshakeFailure;
import io.ratiskv.server.tls.MemberTls;
import io.ratiskv.server.tls.UserCertificate;
import io.ratiskv.server.transport.FrontEnd;
import io.ratiskv.server.watch.WatchService;
import io.ratiskv.server.watch.WatchStatistics;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects each gauge to the source of its value. */
public final class MemberGauges {
    /** An expensive value is cached for this long, so that all metrics of a scrape share one lookup. */
    private static final Duration FRESH = Duration.ofMillis(500);

    private final ServerMetrics metrics;

    MemberGauges(ServerMetrics metrics) {
        this.metrics = metrics;
    }

    void of(Health health, LongSupplier wallClockMillis) {
        metrics.member.live.when(() -> health.isPositive(Health.Question.LIVENESS));
        metrics.member.ready.when(() -> health.isPositive(Health.Question.READINESS));
        metrics.member.draining.when(health::isDraining);
        metrics.member.wallClock.from(() -> wallClockMillis.getAsLong() / 1000.0);
    }

    /** @param reachableWithin a member counts as reachable if it responded within this time */
    public void of(RatisMember member, Duration reachableWithin) {
        metrics.member.unacceptedRestore.when(
                () -> member.state().get().history().getAcceptance() != History.Acceptance.ACCEPTED);
        metrics.raft.leader.when(() -> member.log().status().isLeader());
        metrics.raft.readyLeader.when(() -> member.log().status().leaderReady());
        metrics.raft.knownLeader.when(() -> member.log().status().leaderId() != null);
        metrics.raft.running.when(member::running);
        metrics.raft.currentTerm.from(() -> member.log().status().term());
        metrics.raft.committedIndex.from(() -> member.log().status().commitIndex());
        metrics.raft.appliedIndex.from(() -> member.log().status().appliedIndex());
        metrics.raft.applyLag.from(() -> lag(member));
        metrics.raft.usedLogFormat.from(() -> member.state().get().settledFormat());
        metrics.raft.supportedLogFormat.from(() -> member.state().get().supportedFormat());
        metrics.raft.votingMembers.from(
                () -> member.group().configuration().members().size());
        metrics.raft.reachableMembers.from(() -> {
            OptionalInt reachable = member.reachable(reachableWithin);
            return reachable.isPresent() ? reachable.getAsInt() : Double.NaN;
        });
        metrics.raft.snapshotIndex.from(() -> member.snapshots().last().index());
        metrics.raft.snapshotLag.from(() -> member.log().status().appliedIndex()
                - Math.max(0, member.snapshots().last().index()));
        metrics.ratis.from(() -> samples(member));
        state(metrics.state, member);
        store(metrics.storage, member);
    }

    /**
     * Returns the samples of Ratis, with corrections for times in the wrong unit and for snapshots that it does not
     * count.
     */
    private List<Sample> samples(RatisMember member) {
        List<Sample> samples = new ArrayList<>();
        member.figures()
                .forEach(f -> samples.add(
                        new Sample(f.component(), f.name(), f.value(), f.median(), f.percentile99(), f.max())));
        member.silences()
                .forEach((id, ms) ->
                        samples.add(Sample.of(RatisMetrics.MEMBER, id + RatisMetrics.SILENT_MILLIS_OF, ms)));
        member.knownCommits()
                .forEach((id, index) ->
                        samples.add(Sample.of(RatisMetrics.MEMBER, id + RatisMetrics.COMMIT_INDEX_OF, index)));
        // The store is opened at startup, and again for each installed snapshot.
        long installed = Math.max(0, metrics.raft.loadedStores.value() - 1);
        samples.add(Sample.of(RatisMetrics.MEMBER, RatisMetrics.INSTALLED_SNAPSHOTS, (double) installed));
        return samples;
    }

    private static long lag(RatisMember member) {
        LogStatus log = member.log().status();
        return Math.max(0, Math.max(log.commitIndex(), member.knownCommitIndex()) - log.appliedIndex());
    }

    private static void state(StateMetrics levels, RatisMember member) {
        Supplier<StateSummary> summary = () -> member.state().get().summary();
        levels.currentRevision.from(() -> summary.get().revision());
        levels.compactedRevision.from(() -> summary.get().compactRevision());
        Supplier<StateStatistics> figures = recent(() -> member.state().get().figures());
        levels.liveKeys.from(() -> figures.get().keysEstimate());
        levels.expiringKeys.from(() -> figures.get().expiringKeys());
        levels.openSessions.from(() -> figures.get().sessions());
        levels.keptAnswerBytes.from(() -> figures.get().retainedBytes());
        levels.liveLeases.from(() -> figures.get().leases());
        levels.rejectedCommands.from(() -> figures.get().rejectedCommands());
        levels.expiredLeases.from(() -> figures.get().expiredLeases());
        levels.leaseLateness.from(() -> figures.get().latenessMillis() / 1000.0);
    }

    private void store(StorageMetrics levels, RatisMember member) {
        Supplier<StateStatistics> state = recent(() -> member.state().get().figures());
        levels.storeBytes.from(() -> state.get().storeBytes());
        Supplier<StoreStatistics> store = recent(() -> member.state().get().storeFigures());
        levels.blockCacheBytes.from(() -> store.get().blockCacheBytes());
        levels.memtableBytes.from(() -> store.get().size().bufferedBytes());
        levels.tableBytes.from(() -> store.get().size().tableBytes());
        levels.pendingCompactionBytes.from(() -> store.get().pendingCompactionBytes());
        levels.runningCompactions.from(() -> store.get().runningCompactions());
        levels.levelZeroFiles.from(() -> store.get().levelZeroFiles());
        levels.stalled.when(() -> store.get().stalled());
    }

    public void of(LogWrites logWrites) {
        metrics.raft.unfinishedLogWrite.from(() -> logWrites.unfinished().toNanos() / 1e9);
    }

    public void of(SpaceMonitor space) {
        StorageMetrics levels = metrics.storage;
        levels.freeDiskBytes.from(() -> space.report().figures().freeBytes());
        levels.totalDiskBytes.from(() -> space.report().figures().totalBytes());
        levels.requiredDiskBytes.from(() -> space.report().limits().minFreeBytes());
        levels.criticalDiskBytes.from(() -> space.report().limits().criticalFreeBytes());
        levels.usedBytes.from(() -> space.report().figures().usedBytes());
        levels.quotaBytes.from(() -> space.report().limits().quotaBytes());
        levels.pressed.when(() -> space.report().level().isAtLeast(SpaceLevel.PRESSED));
        levels.full.when(() -> space.report().level().isAtLeast(SpaceLevel.FULL));
        levels.critical.when(() -> space.report().level().isAtLeast(SpaceLevel.CRITICAL));
        levels.reclaimRounds.from(() -> space.reclaimer().rounds());
        levels.reclaimedBytes.from(() -> space.reclaimer().givenBackBytes());
    }

    public void of(WriteBatcher writes) {
        metrics.propose.pendingWrites.from(writes::pendingCommands);
        metrics.propose.pendingBytes.from(writes::pendingBytes);
    }

    public void of(ReadService reads, IntSupplier queued) {
        metrics.read.queuedTasks.from(queued::getAsInt);
        metrics.read.openStreams.from(reads::openStreams);
    }

    public void of(WatchService watches) {
        WatchMetrics levels = metrics.watch;
        Supplier<WatchStatistics> figures = recent(watches::figures);
        levels.openWatches.from(() -> figures.get().open());
        levels.laggingWatches.from(() -> figures.get().lagging());
        levels.interests.from(() -> figures.get().groups());
        levels.recentBytes.from(() -> figures.get().recentBytes());
        levels.sentEvents.from(() -> figures.get().sentEvents());
        levels.sentBytes.from(() -> figures.get().sentBytes());
        levels.fallsBehind.from(() -> figures.get().fallsBehind());
        levels.overflows.from(watches::overflows);
    }

    public void of(BackupService backups, UnarchivedLog unarchived) {
        metrics.backup.unarchived.from(unarchived::bytes);
        metrics.backup.lastStreamed.from(backups::lastStreamedSeconds);
        metrics.backup.heldCopies.from(backups::held);
    }

    /** Also counts refused handshakes from now on. */
    public void of(MemberTls tls) {
        metrics.certificate.remaining.forEach((file, level) -> level.from(() -> tls.remainingSeconds(file)));
        metrics.certificate.lifetime.forEach((file, level) -> level.from(() -> tls.lifetimeSeconds(file)));
        metrics.certificate.userRemaining.from(
                () -> tls.ofUserCertificates(certificate -> Duration.between(Instant.now(), certificate.end())));
        metrics.certificate.userLifetime.from(() -> tls.ofUserCertificates(UserCertificate::lifetime));
        metrics.certificate.revocationListRemaining.from(tls::revocationListRemainingSeconds);
        for (HandshakeFailure reason : HandshakeFailure.values()) {
            metrics.certificate.refusedHandshakes.of(reason.word()); // Creates the series with the value 0.
        }
        tls.whenRefused(reason -> metrics.certificate.refusedHandshakes.increment(reason.word()));
    }

    public void of(FrontEnd frontEnd) {
        metrics.transport.openConnections.from(frontEnd::connections);
        metrics.transport.tunneledConnections.from(frontEnd::tunnels);
        metrics.transport.inFlightRequests.from(frontEnd::inFlight);
    }

    /** Returns a supplier that caches its value for {@link #FRESH}. */
    private static <T> Supplier<T> recent(Supplier<T> source) {
        return new Supplier<>() {
            private final AtomicLong askedNanos = new AtomicLong(System.nanoTime() - FRESH.toNanos());
            private volatile @Nullable T last;

            @Override
            public T get() {
                long now = System.nanoTime();
                T known = last;
                if (known != null && now - askedNanos.get() < FRESH.toNanos()) {
                    return known;
                }
                T asked = source.get();
                last = asked;
                askedNanos.set(now);
                return asked;
            }
        };
    }
}
