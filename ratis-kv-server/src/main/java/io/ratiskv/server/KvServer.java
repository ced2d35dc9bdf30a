package io.ratiskv.server;

import io.ratiskv.protocol.platform.Threads;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.backup.BackupLimits;
import io.ratiskv.server.backup.BackupService;
import io.ratiskv.server.command.CommandLimits;
import io.ratiskv.server.command.CommandValidator;
import io.ratiskv.server.compaction.Housekeeping;
import io.ratiskv.server.compare.MemberComparison;
import io.ratiskv.server.config.BackupConfig;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.consensus.LogClock;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.ReplicatedLog;
import io.ratiskv.server.failover.FailingLeader;
import io.ratiskv.server.live.AppliedRelay;
import io.ratiskv.server.live.LiveQuotaFacts;
import io.ratiskv.server.live.LogTimeRelay;
import io.ratiskv.server.live.MemberBackups;
import io.ratiskv.server.live.MemberFacts;
import io.ratiskv.server.membership.FormatCheckingGroup;
import io.ratiskv.server.membership.HistoryCheck;
import io.ratiskv.server.membership.MembershipService;
import io.ratiskv.server.membership.Readmissions;
import io.ratiskv.server.metrics.MetricSources;
import io.ratiskv.server.metrics.QueueMetrics;
import io.ratiskv.server.metrics.QuotaMetrics;
import io.ratiskv.server.metrics.TransactionMetrics;
import io.ratiskv.server.monitoring.DataAlarms;
import io.ratiskv.server.monitoring.MemberHealth;
import io.ratiskv.server.monitoring.MemberMonitoring;
import io.ratiskv.server.peer.MemberConnections;
import io.ratiskv.server.peer.MemberHostTracker;
import io.ratiskv.server.peer.VoterTargets;
import io.ratiskv.server.raft.EarlierData;
import io.ratiskv.server.raft.LiveState;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.raft.disk.DataDirectoryException;
import io.ratiskv.server.raft.disk.LogWrites;
import io.ratiskv.server.runtime.FatalFaultHandler;
import io.ratiskv.server.runtime.OrderlyStop;
import io.ratiskv.server.runtime.PeriodicTask;
import io.ratiskv.server.runtime.Stops;
import io.ratiskv.server.space.WriteAdmission;
import io.ratiskv.server.startup.DiskReview;
import io.ratiskv.server.startup.FounderYield;
import io.ratiskv.server.transport.FrontEnd;
import io.ratiskv.server.transport.RequestServices;
import io.ratiskv.server.transport.WriteGate;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running member. It creates the services from the bottom up and stops them from the top down. Only this package
 * calls constructors across packages.
 */
public final class KvServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KvServer.class);
    private static final long BACKUP_CHECK_MILLIS = 1_000;
    private static final long ADMISSION_CHECK_MILLIS = 500;
    private static final long TOPOLOGY_CHECK_MILLIS = 250;
    private static final long HEALTH_CHECK_MILLIS = 500;

    private static final Duration DRAIN = Duration.ofSeconds(5);

    private final ServerConfig config;
    private final Stops stops = new Stops();
    private final AppliedRelay applied = new AppliedRelay();
    private final LogTimeRelay ownLogTime = new LogTimeRelay();
    private volatile boolean closed;
    /** The same member after it has yielded. Guarded by this object's lock. */
    private @Nullable KvServer successor;

    private KvServer(ServerConfig config) {
        this.config = config;
    }

    /**
     * Starts a member and returns once it accepts connections. The group may not have a leader yet.
     *
     * @throws io.ratiskv.protocol.tls.BadCertificatesException if the certificate files cannot be used
     * @throws io.ratiskv.server.raft.disk.DataDirectoryException if the data directory cannot be used
     * @throws IOException if a port cannot be bound, or the disk fails
     */
    public static KvServer start(ServerConfig config, ServerParts parts, FatalFaultHandler faults)
            throws IOException, InterruptedException {
        KvServer server = new KvServer(config);
        try {
            server.open(parts, faults);
            return server;
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            try {
                OrderlyStop.close(server::close, OrderlyStop.WITHIN);
            } catch (IOException notClean) {
                e.addSuppressed(notClean);
            }
            throw e;
        }
    }

    private void open(ServerParts parts, FatalFaultHandler givenFaults) throws IOException, InterruptedException {
        MemberMonitoring monitoring = MemberMonitoring.of(config);
        stops.push(monitoring.metrics()::close);
        FatalFaultHandler faults = monitoring.observing(givenFaults);
        PreGroupServices.open(config, parts, monitoring, ownLogTime, stops)
                .whenArrived(preGroup -> startServices(preGroup, parts, faults), faults, stops);
    }

    private synchronized void startServices(PreGroupServices preGroup, ServerParts parts, FatalFaultHandler faults)
            throws IOException {
        if (closed) {
            return;
        }
        applied.openWith(now -> requireCertificates(preGroup, now));
        applied.events.relayTo(now -> protect(preGroup, now));
        FounderYield yielding = new FounderYield(
                preGroup.directory(), preGroup.join().founders(), () -> restart(parts, faults), faults);
        stops.push(yielding::afterRaft);
        CoreServices on = CoreServices.lay(config, preGroup, parts, faults, stops, applied);
        stops.push(() -> yielding.afterClients(on.member()));
        HistoryCheck history = preGroup.history();
        history.started(preGroup.join().founders());
        preGroup.historyRelay().raftStarted(on.member(), on.log(), yielding);
        on.member().whenMisaddressed(history::misaddressed);
        MemberComparison comparison = ComparisonServices.start(on);
        trackMemberHosts(on);
        ownLogTime.relayTo(() -> ownLogTime(on.log(), on.clock()));
        preGroup.console().isOf(on.member().group()::configuration);
        ReadServices reading = ReadServices.open(on, applied);
        requireCertificates(preGroup, reading.access().permissions()); // The log may have changed them.
        WriteServices writing = WriteServices.open(on);
        FailingLeader leader = new BackgroundTasks(on, reading, writing).start(applied);
        ScheduledExecutorService timer = on.timer();
        startHousekeeping(on, writing);
        EarlierData earlier = new EarlierData(preGroup.directory(), on.member());
        DataAlarms data = DataAlarms.of(on.member(), earlier, history);
        show(on, reading, writing, comparison, data, leader);
        BackupService backups = openBackups(on, reading, writing, timer);
        MemberFacts facts = facts(on, reading, writing, comparison, data, leader);
        Runnable announce = () -> preGroup.frontEnd().announce(facts.topology());
        announce.run();
        PeriodicTask.aligned(timer, TOPOLOGY_CHECK_MILLIS, "announce the topology", announce);
        RequestServices services = services(on, reading, writing, backups, facts);
        serve(preGroup, services, on.member());
        preGroup.monitoring().sources().frontEnd.set(preGroup.frontEnd());
        preGroup.monitoring().health().started();
        readmit(on, services.membership());
        reviewDisk(on, earlier);
    }

    /** Stops all services, and starts them again on what the data directory now records. */
    private synchronized void restart(ServerParts parts, FatalFaultHandler faults)
            throws IOException, InterruptedException {
        OrderlyStop.close(stops::close, OrderlyStop.WITHIN);
        if (!closed) {
            successor = start(config, parts, faults);
        }
    }

    private void trackMemberHosts(CoreServices on) {
        Security security = on.preGroup().security();
        if (security != null) {
            MemberHostTracker tracker = new MemberHostTracker(
                    security.hosts(),
                    config.cluster(),
                    on.preGroup().join().founders().isEmpty(),
                    on.member().group(),
                    on.preGroup().peers());
            tracker.update();
            PeriodicTask.aligned(
                    on.timer(), MemberHostTracker.UPDATE_MILLIS, "track the members' hosts", tracker::update);
        }
    }

    /** Prevents a silent downgrade: without certificates, this member could not authenticate any client. */
    private static void requireCertificates(PreGroupServices preGroup, Permissions now) {
        if (preGroup.security() == null && now.areRequired()) {
            throw new DataDirectoryException(
                    "This cluster requires permissions, and this member has no certificates: set"
                            + " security.certificates. To disable security, first run: kvctl security permit");
        }
    }

    /** Applies the permissions to the Raft and HTTP ports. */
    private static void protect(PreGroupServices preGroup, Permissions now) {
        Security security = preGroup.security();
        if (security != null) {
            security.channels().accessChanged(now); // Includes revoked certificates.
            security.tls().require(now.areRequired());
            preGroup.monitoring().pages().hide(now.areRequired());
            preGroup.console().accessChanged(now);
        }
    }

    /** Connects probes and metrics to the services. */
    private void show(
            CoreServices on,
            ReadServices reading,
            WriteServices writing,
            MemberComparison comparison,
            DataAlarms data,
            FailingLeader leader) {
        LogWrites logWrites = on.member().logWrites(System::nanoTime);
        MemberHealth checks = new MemberHealth(
                MemberHealth.of(on.member(), logWrites, writing.space()::alarms),
                config.http().readiness());
        PeriodicTask.aligned(on.timer(), HEALTH_CHECK_MILLIS, "check that entries are being applied", checks::check);
        MemberMonitoring monitoring = on.preGroup().monitoring();
        monitoring
                .health()
                .setSource(
                        checks,
                        List.of(
                                () -> ComparisonServices.readiness(comparison),
                                data::readiness,
                                () -> MemberHealth.writes(leader.alarm())));
        MetricSources sources = monitoring.sources();
        LiveState state = on.member().state();
        data.connect(sources);
        sources.member.set(on.member());
        sources.logWrites.set(logWrites);
        sources.space.set(writing.space());
        sources.writes.set(writing.writes());
        sources.reads.set(reading.reads());
        sources.queuedReads.set(reading.queued());
        sources.watches.set(reading.watches());
        sources.queues.set(new QueueMetrics(state, on.preGroup().logTime(), writing.space()::queueMessagesMax));
        sources.quotas.set(new QuotaMetrics(
                new LiveQuotaFacts(state), writing.quotas(), reading.access().rates()));
        sources.transactions.set(TransactionMetrics.of(state));
    }

    private BackupService openBackups(
            CoreServices on, ReadServices reading, WriteServices writing, ScheduledExecutorService timer)
            throws IOException {
        BackupService backups = MemberBackups.open(
                on.preGroup().directory(),
                config.cluster().id(),
                on.member(),
                reading.reads(),
                writing.space()::diskFull,
                copier(),
                BackupLimits.of(config.get(BackupConfig.BYTES_PER_SECOND)),
                timer);
        PeriodicTask.aligned(timer, BACKUP_CHECK_MILLIS, "check backups", backups::tick);
        on.member().committedLog().unarchived().limit(config.get(BackupConfig.ARCHIVE_KEEP_BYTES));
        on.preGroup().monitoring().sources().backups.set(backups);
        return backups;
    }

    private MemberFacts facts(
            CoreServices on,
            ReadServices reading,
            WriteServices writing,
            MemberComparison comparison,
            DataAlarms data,
            FailingLeader leader) {
        return new MemberFacts(
                config.cluster().id(),
                on.preGroup().join().self(),
                on.member(),
                peer -> on.preGroup().peers().responsive(peer)
                        && on.member().leaderContact().isRecent(),
                writing.space(),
                reading.pool(),
                reading.statuses(),
                reading.watches()::watches,
                on.parts().formats().newest(),
                reading.access(),
                on.preGroup().monitoring()::figures,
                comparison,
                () -> Stream.concat(data.alarms().stream(), leader.alarm().stream())
                        .toList(),
                on.preGroup().history());
    }

    private RequestServices services(
            CoreServices on, ReadServices reading, WriteServices writing, BackupService backups, MemberFacts facts) {
        MemberConnections peers = on.preGroup().peers();
        WriteAdmission space = writing.space().admission();
        return new RequestServices(
                config.cluster().id(),
                on.preGroup().directory().memberId(),
                on.log()::status,
                writing.writes(),
                reading.reads(),
                reading.watches(),
                reading.deliveries(),
                reading.barrier(),
                facts,
                new MembershipService(
                        new FormatCheckingGroup(
                                on.parts().membership().group(on.member().group()), peers, writing.formats()),
                        peers,
                        peers,
                        writing.formats()::newest,
                        on.preGroup().history()::id),
                backups,
                new CommandValidator(CommandLimits.of(config.settings())),
                new WriteGate(space::readsStore, space::refusal, space::refusalWithoutReading),
                new VoterTargets(on.member().leadership()::voters, peers));
    }

    private void serve(PreGroupServices preGroup, RequestServices services, RatisMember member) {
        FrontEnd frontEnd = preGroup.frontEnd();
        frontEnd.serve(services);
        applied.events.relayTo(now -> {
            protect(preGroup, now);
            frontEnd.accessChanged(now);
        });
        // The first shutdown step: transfer leadership while this member is still reachable, then drain requests.
        stops.push(() -> {
            preGroup.monitoring().health().draining();
            member.handOver().toAnother();
            frontEnd.close(DRAIN);
        });
        LOG.info(
                "Member {} of cluster {} serves clients on {}, Raft on {}.",
                config.member().id(),
                config.cluster().id(),
                frontEnd.address(),
                config.network().raftListen());
    }

    private static void readmit(CoreServices on, MembershipService membership) {
        PreGroupServices preGroup = on.preGroup();
        Readmissions readmissions = new Readmissions(
                on.member().group(),
                preGroup.join().self(),
                preGroup.join().endpoints(),
                preGroup.peers(),
                membership::handle,
                LOG::info);
        preGroup.historyRelay().readmitWith(readmissions);
        PeriodicTask.aligned(on.timer(), ADMISSION_CHECK_MILLIS, "readmit members", readmissions::check);
    }

    private static void reviewDisk(CoreServices on, EarlierData earlier) {
        DiskReview review = on.preGroup().review();
        PeriodicTask.aligned(
                on.timer(),
                DiskReview.ASK_INTERVAL_MILLIS,
                "ask whether this disk is current",
                () -> review.askAgain(on.member(), on.faults()));
        PeriodicTask.aligned(
                on.timer(),
                ADMISSION_CHECK_MILLIS,
                "record the history id",
                () -> review.recordHistory(on.member(), on.preGroup().history().id()));
        PeriodicTask.aligned(on.timer(), ADMISSION_CHECK_MILLIS, "review the earlier data", earlier::review);
    }

    private void startHousekeeping(CoreServices on, WriteServices writing) {
        Housekeeping housekeeping = new Housekeeping(
                config.compaction(),
                on.member().state(),
                on.log(),
                writing.writes(),
                writing.space()::pressed,
                writing.space()::compactRevisionNeeded,
                on.faults());
        housekeeping.start();
        stops.push(housekeeping::close);
    }

    /** Shutdown interrupts this thread, because a copy is useless without the member. */
    private ExecutorService copier() {
        ExecutorService copier = Executors.newSingleThreadExecutor(Threads.named("backup"));
        stops.push(copier::shutdownNow);
        return copier;
    }

    private static OptionalLong ownLogTime(ReplicatedLog log, LogClock clock) {
        LogStatus status = log.status();
        return status.leaderReady() ? OptionalLong.of(clock.stamp(status)) : OptionalLong.empty();
    }

    /** Stops the services in reverse startup order. Every step is attempted, and failures are thrown at the end. */
    @Override
    public void close() throws IOException, InterruptedException {
        closed = true;
        stopAll();
    }

    private synchronized void stopAll() throws IOException, InterruptedException {
        stops.close();
        if (successor != null) {
            successor.close();
        }
    }
}
