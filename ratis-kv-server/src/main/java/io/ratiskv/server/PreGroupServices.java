package io.ratiskv.server;

import io.ratiskv.protocol.platform.Threads;
import io.ratiskv.server.audit.AuditLevel;
import io.ratiskv.server.audit.AuditLog;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.consensus.LogTimeBound;
import io.ratiskv.server.http.WebConsole;
import io.ratiskv.server.jwt.JwtVerifier;
import io.ratiskv.server.live.LogTimeRelay;
import io.ratiskv.server.membership.HistoryCheck;
import io.ratiskv.server.monitoring.MemberMonitoring;
import io.ratiskv.server.peer.MemberConnections;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.DiskFinding;
import io.ratiskv.server.runtime.FatalFaultHandler;
import io.ratiskv.server.runtime.PeriodicTask;
import io.ratiskv.server.runtime.Stops;
import io.ratiskv.server.startup.DiskReview;
import io.ratiskv.server.startup.GroupJoin;
import io.ratiskv.server.transport.FrontEnd;
import io.ratiskv.server.transport.FrontEndLimits;
import io.ratiskv.server.transport.NetLoops;
import io.ratiskv.server.transport.PreGroupEndpoint;
import io.ratiskv.server.transport.tls.ChannelTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Holds the parts of a member that exist before it has a Raft group: its data directory, its connections to other
 * members, and a front end that reports its identity. The other services start once the member knows its group.
 */
record PreGroupServices(
        DataDirectory directory,
        MemberConnections peers,
        LogTimeBound logTime,
        DiskReview review,
        GroupJoin join,
        HistoryCheck history,
        HistoryRelay historyRelay,
        FrontEnd frontEnd,
        MemberMonitoring monitoring,
        WebConsole console,
        @Nullable Security security) {
    private static final int NET_THREADS = 2;
    private static final long TICK_MILLIS = 5;

    /** Starts the services that need a group. */
    @FunctionalInterface
    interface ServicesStart {
        void start(PreGroupServices preGroup) throws IOException;
    }

    /**
     * Reads the certificates, locks and reviews the data directory, and binds the ports.
     *
     * @throws io.ratiskv.protocol.tls.BadCertificatesException if the certificate files cannot be used
     * @throws io.ratiskv.server.raft.disk.DataDirectoryException if the data directory cannot be used
     * @throws IOException if a port cannot be bound, or the disk fails
     */
    static PreGroupServices open(
            ServerConfig config, ServerParts parts, MemberMonitoring monitoring, LogTimeRelay ownLogTime, Stops stops)
            throws IOException, InterruptedException {
        Security security = Security.open(config, stops);
        ChannelTls tls = security == null ? null : security.channels();
        if (security != null) {
            monitoring.sources().tls.set(security.tls());
            monitoring.metrics().security.countRefusedHandshakes(security.tls());
        }
        DataDirectory directory = DataDirectory.open(
                config.member().dataDirectory(),
                config.cluster().id(),
                config.member().id(),
                parts.membership()::newIncarnation);
        stops.push(directory::close);
        RatisMember.requireFreePort(
                config.network().raftListen().host(),
                config.network().raftListen().port());
        WebConsole console = WebConsole.open(config, stops);
        // Opened before the slow steps, so that probes show that this member is recovering.
        monitoring.openEndpoints(
                config.http(), tls, security == null || security.tls().acceptsPlaintext(), console.running(), stops);
        NetLoops loops = new NetLoops(NET_THREADS);
        stops.push(loops::close);
        LogTimeBound logTime = new LogTimeBound(ownLogTime, System::nanoTime);
        MemberConnections peers = connections(config, loops, logTime, tls, stops);
        DiskReview review = new DiskReview(config, directory, peers, DiskReview.MAJORITY_TIMEOUT);
        review.beforeRaft();
        GroupJoin join = new GroupJoin(
                config, directory, peers, parts.membership(), parts.formats().newest());
        join.warnIfMoved();
        boolean isEmpty = !directory.begun() && directory.origin().isEmpty();
        HistoryRelay relay = new HistoryRelay(join);
        HistoryCheck history = new HistoryCheck(directory.memberId(), isEmpty, relay, System::nanoTime);
        DiskFinding.HISTORY.read(directory.raftGroup()).ifPresent(history::learn);
        peers.introduceWith(history);
        if (security != null) {
            // A member that has lost its disk does not know the hosts of those that will tell it so.
            security.hosts().setWaitsToBeAdded(isEmpty);
        }
        FrontEnd frontEnd = preGroupEndpoint(config, loops, directory, join, monitoring, tls);
        frontEnd.whenIntroduced(history::introduced);
        AuditLog audit = AuditLog.open(AuditLevel.of(config), directory.root().resolve("audit"));
        stops.push(audit::close);
        monitoring.sources().audit.set(audit);
        frontEnd.auditTo(audit);
        if (!config.jwt().audiences().isEmpty()) {
            JwtVerifier tokens = new JwtVerifier(config.jwt(), directory.root().resolve("issuers"), System::nanoTime);
            stops.push(tokens::close);
            monitoring.sources().tokens.set(tokens);
            frontEnd.acceptTokens(tokens, monitoring.metrics().security.refusedTokens::increment);
        }
        stops.push(frontEnd::close);
        return new PreGroupServices(
                directory, peers, logTime, review, join, history, relay, frontEnd, monitoring, console, security);
    }

    private static MemberConnections connections(
            ServerConfig config, NetLoops loops, LogTimeBound logTime, @Nullable ChannelTls tls, Stops stops) {
        // At most one DNS lookup per member at a time, so that a blocked lookup does not delay the others.
        ExecutorService lookups = Executors.newCachedThreadPool(Threads.named("lookup"));
        stops.push(lookups::shutdownNow);
        MemberConnections peers = new MemberConnections(
                loops,
                config.cluster().id(),
                config.member().id(),
                MemberConnections.Limits.defaults(),
                lookups,
                System::nanoTime,
                logTime,
                tls);
        stops.push(peers::close);
        return peers;
    }

    private static FrontEnd preGroupEndpoint(
            ServerConfig config,
            NetLoops loops,
            DataDirectory directory,
            GroupJoin join,
            MemberMonitoring monitoring,
            @Nullable ChannelTls tls)
            throws IOException {
        FrontEndLimits limits = FrontEndLimits.of(config.settings(), config.memory());
        PreGroupEndpoint preGroupEndpoint =
                new PreGroupEndpoint(config.cluster().id(), directory.memberId(), limits, join::identity);
        InetSocketAddress listen = new InetSocketAddress(
                config.network().clientListen().host(),
                config.network().clientListen().port());
        return new FrontEnd(
                loops,
                limits,
                preGroupEndpoint,
                listen,
                System::nanoTime,
                monitoring.observers().frontEnd(),
                tls);
    }

    /**
     * Starts the services immediately if this member need not consult the others, and otherwise on the {@code form}
     * thread once they have responded.
     */
    void whenArrived(ServicesStart services, FatalFaultHandler faults, Stops stops)
            throws IOException, InterruptedException {
        frontEnd.whenThreadEnds(() -> faults.halt(
                "A network thread has ended unexpectedly; see the log above for the cause. Restart this" + " member.",
                null));
        if (join.mustWait()) {
            awaitOthers(services, faults, stops);
        } else {
            join.decideAlone();
            services.start(this);
        }
    }

    private void awaitOthers(ServicesStart services, FatalFaultHandler faults, Stops stops) {
        ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor(Threads.named("form-timer"));
        PeriodicTask.every(ticks, TICK_MILLIS, "tick", peers::tick);
        ExecutorService form = Executors.newSingleThreadExecutor(Threads.named("form"));
        stops.push(() -> {
            form.shutdownNow();
            ticks.shutdownNow();
        });
        form.execute(() -> {
            try {
                join.await();
                ticks.shutdownNow();
                services.start(this);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (IOException | RuntimeException | Error e) {
                faults.halt("The member could not start: " + e.getMessage(), e);
            } finally {
                form.shutdown();
            }
        });
    }
}
