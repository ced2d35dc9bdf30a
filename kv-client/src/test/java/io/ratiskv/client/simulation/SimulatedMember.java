package io.ratiskv.client.simulation;

import static io.ratiskv.client.simulation.SimulatedThread.MILLI;
import static io.ratiskv.client.simulation.SimulatedThread.SECOND;

import io.ratiskv.protocol.CancelResponse;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LeaderHint;
import io.ratiskv.protocol.Member;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.protocol.Topology;
import io.ratiskv.protocol.TunnelResponse;
import io.ratiskv.protocol.WatchControlRequest;
import io.ratiskv.protocol.WatchControlResponse;
import io.ratiskv.protocol.Welcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Speaks the protocol for one member of a {@link SimulatedCluster}, as a real member with the default settings does.
 * {@link SimulatedMemberTest} compares the two.
 */
final class SimulatedMember {
    enum Failure {
        /** Its connections are reset, and new ones are refused. */
        KILLED,
        /** It accepts connections, and reads nothing until it recovers. */
        FROZEN,
        /** It responds to pings, refuses reads, and holds writes until it notices that it has no majority. */
        CUT_OFF,
        /** It responds to pings and holds writes. It serves reads until the others commit an entry, then holds them. */
        DISK_HANGS
    }

    private static final long STEP_DOWN_NANOS = 2 * SECOND;

    /** {@code read.confirm-timeout} */
    private static final long CONFIRM_NANOS = SECOND;

    /** {@code watch.leaderless} */
    private static final long LEADERLESS_NANOS = 5 * SECOND;

    private static final int DEADLINE_MILLIS_DEFAULT = 5_000;
    private static final int DEADLINE_MILLIS_MAX = 60_000;
    private static final int RETRY_AFTER_MILLIS = 50;

    final String address;
    private final String id;
    private final SimulatedThread time;
    private final SimulatedCluster cluster;
    private final List<ClientLink> links = new ArrayList<>();
    private final Map<ClientLink, Tunnel> tunnels = new HashMap<>();
    /** The topology that was sent last to each client that follows it. */
    private final Map<ClientLink, Topology> announced = new LinkedHashMap<>();
    /** What waits for this member to recover. */
    private final List<Runnable> held = new ArrayList<>();

    private final Set<Pending> pending = new LinkedHashSet<>();
    private final List<SimulatedWatch> watches = new ArrayList<>();

    private @Nullable Failure failure;
    private @Nullable SimulatedMember leader;
    private long appliedEntries;
    /** Since when it knows no leader, or applies none of its entries; -1 if it does. */
    private long leaderlessSinceNanos = -1;

    SimulatedMember(int number, SimulatedThread time, SimulatedCluster cluster) {
        this.id = "n" + number;
        this.address = "127.0.0.1:" + number;
        this.time = time;
        this.cluster = cluster;
    }

    /** A request that has not had its last response. */
    final class Pending {
        final Request request;
        final long sentNanos;
        final long arrivedNanos = time.now();
        private final ClientLink link;
        private final boolean responseLost;
        private boolean proposed;
        private boolean watching;

        private Pending(ClientLink link, Request request, long sentNanos) {
            this.link = link;
            this.request = request;
            this.sentNanos = sentNanos;
            this.responseLost = !request.hasHello() && cluster.happens(cluster.lostShare);
        }

        boolean isOpen() {
            return pending.contains(this) && link.isOpen();
        }

        void answer(Response.Builder response) {
            if (pending.remove(this)) {
                send(response);
            }
        }

        void send(Response.Builder response) {
            Response frame = response.setRequestId(request.getRequestId()).build();
            if (!responseLost) {
                whenRunning(() -> link.respond(frame, () -> cluster.onHandled.accept(this, frame)));
            }
        }

        private void refuse(ErrorCode code) {
            Error.Builder error = Error.newBuilder().setCode(code).setMessage("simulated");
            if (code == ErrorCode.NOT_LEADER) {
                error.setLeader(hint());
            } else if (code == ErrorCode.OVERLOADED || (code == ErrorCode.UNAVAILABLE && !watching)) {
                error.setRetryAfterMs(RETRY_AFTER_MILLIS);
            }
            answer(Response.newBuilder().setError(error));
        }

        private void expire() {
            if (!watching) {
                refuse(proposed ? ErrorCode.OUTCOME_UNKNOWN : ErrorCode.DEADLINE_EXCEEDED);
            }
        }
    }

    /** The connection from this member to another, to which it relays the frames of a client. */
    private final class Tunnel implements ClientLink {
        private final ClientLink client;
        private final SimulatedMember target;

        Tunnel(ClientLink client, SimulatedMember target) {
            this.client = client;
            this.target = target;
        }

        void relay(Runnable frame) {
            if (failure != Failure.CUT_OFF && target.failure != Failure.CUT_OFF) {
                whenRunning(frame);
            }
        }

        @Override
        public void respond(Response response, Runnable handled) {
            relay(() -> client.respond(response, handled));
        }

        @Override
        public void reset() {
            client.reset();
        }

        @Override
        public boolean isOpen() {
            return client.isOpen();
        }
    }

    boolean isHealthy() {
        return failure == null;
    }

    void fail(Failure how) {
        failure = how;
        if (how == Failure.KILLED) {
            resetConnections();
        } else if (how == Failure.CUT_OFF) {
            time.outside(STEP_DOWN_NANOS, () -> {
                if (failure == Failure.CUT_OFF) {
                    follow(null);
                }
            });
        }
    }

    void recover() {
        failure = null;
        applyCommitted();
        held.forEach(Runnable::run);
        held.clear();
    }

    void follow(@Nullable SimulatedMember newLeader) {
        leader = newLeader;
        List.copyOf(pending).stream()
                .filter(asked -> asked.proposed)
                .forEach(write -> write.refuse(ErrorCode.OUTCOME_UNKNOWN));
        Topology now = topology();
        announced.keySet().removeIf(link -> !link.isOpen());
        announced.replaceAll((link, known) -> {
            if (!known.equals(now)) {
                whenRunning(() ->
                        link.respond(Response.newBuilder().setTopology(now).build(), () -> {}));
            }
            return now;
        });
        checkLeaderless();
    }

    /** Applies the cluster's entries, if it can. */
    void applyCommitted() {
        watches.removeIf(watch -> !watch.asked.isOpen());
        if (isHealthy()) {
            appliedEntries = cluster.entries;
            watches.forEach(watch -> watch.applied(cluster.store.revision()));
        }
        checkLeaderless();
    }

    private boolean lags() {
        return failure == Failure.DISK_HANGS && appliedEntries < cluster.entries;
    }

    private void checkLeaderless() {
        if (leader != null && (leader == this || !lags())) {
            leaderlessSinceNanos = -1;
        } else if (leaderlessSinceNanos < 0) {
            long since = time.now();
            leaderlessSinceNanos = since;
            time.outside(LEADERLESS_NANOS, () -> {
                if (leaderlessSinceNanos == since) {
                    watches.forEach(watch -> watch.asked.refuse(ErrorCode.UNAVAILABLE));
                }
            });
        }
    }

    void resetConnections() {
        links.forEach(ClientLink::reset);
        links.clear();
    }

    boolean accept(ClientLink link) {
        return failure != Failure.KILLED && links.add(link);
    }

    void receive(ClientLink link, Request request, long sentNanos) {
        Tunnel tunnel = tunnels.get(link);
        if (tunnel != null) {
            tunnel.relay(() -> tunnel.target.receive(tunnel, request, sentNanos));
        } else if (request.hasHello() || !cluster.happens(cluster.lostShare)) {
            whenRunning(() -> serve(new Pending(link, request, sentNanos)));
        }
    }

    private void whenRunning(Runnable task) {
        if (failure == Failure.FROZEN) {
            held.add(task);
        } else {
            task.run();
        }
    }

    private void serve(Pending asked) {
        Request request = asked.request;
        pending.add(asked);
        int deadlineMillis = request.getDeadlineMs() == 0 ? DEADLINE_MILLIS_DEFAULT : request.getDeadlineMs();
        time.outside(Math.min(deadlineMillis, DEADLINE_MILLIS_MAX) * MILLI, asked::expire);
        if (request.hasHello()) {
            if (request.getHello().getFollowsTopology()) {
                announced.put(asked.link, topology());
            }
            asked.answer(Response.newBuilder().setWelcome(welcome().setOpensTunnels(true)));
        } else if (request.hasStatus() && !request.getStatus().getFresh()) {
            if (!cluster.withholdsStatus) {
                asked.answer(status(asked));
            }
        } else if (request.hasCancel()) {
            asked.answer(Response.newBuilder().setCancel(CancelResponse.getDefaultInstance()));
        } else if (cluster.happens(cluster.refusedShare)) {
            asked.refuse(ErrorCode.OVERLOADED);
        } else if (request.hasTunnel()) {
            tunnel(asked);
        } else if (request.hasWatchControl()) {
            control(asked);
        } else if (leader == null) {
            asked.refuse(ErrorCode.NO_LEADER);
        } else if (request.hasStatus() || request.hasRange() || request.hasResolve()) {
            cluster.reads += request.hasRange() ? 1 : 0;
            whenFresh(asked, leader, () -> asked.answer(read(asked)));
        } else if (request.hasWatch()) {
            SimulatedWatch watch = new SimulatedWatch(asked, time, cluster.store);
            watches.add(watch);
            whenFresh(asked, leader, () -> {
                asked.watching = true;
                watch.create();
            });
        } else if (leader != this) {
            asked.refuse(ErrorCode.NOT_LEADER);
        } else {
            asked.proposed = true;
            if (isHealthy()) {
                cluster.propose(asked);
            }
        }
    }

    /** A read index needs the network but no disk. The read then waits until this member has applied it. */
    private void whenFresh(Pending asked, SimulatedMember ownLeader, Runnable read) {
        if (isSilentToMembers() || ownLeader.isSilentToMembers()) {
            time.outside(CONFIRM_NANOS, () -> asked.refuse(ErrorCode.UNAVAILABLE));
        } else if (ownLeader.failure == Failure.KILLED || ownLeader != cluster.leader()) {
            asked.refuse(ErrorCode.UNAVAILABLE);
        } else {
            Runnable unlessEnded = () -> {
                if (asked.isOpen()) {
                    read.run();
                }
            };
            if (lags()) {
                held.add(unlessEnded);
            } else {
                time.outside(cluster.readNanos, unlessEnded);
            }
        }
    }

    private boolean isSilentToMembers() {
        return failure == Failure.FROZEN || failure == Failure.CUT_OFF;
    }

    private Response.Builder read(Pending asked) {
        return asked.request.hasStatus() ? status(asked) : cluster.store.serve(asked.request).toBuilder();
    }

    private void control(Pending asked) {
        WatchControlRequest control = asked.request.getWatchControl();
        Optional<SimulatedWatch> watch = watches.stream()
                .filter(one -> one.asked.isOpen()
                        && one.asked.link.equals(asked.link)
                        && one.asked.request.getRequestId() == control.getWatch())
                .findAny();
        watch.ifPresent(one -> one.control(control));
        asked.answer(Response.newBuilder()
                .setWatchControl(WatchControlResponse.newBuilder().setFound(watch.isPresent())));
    }

    private void tunnel(Pending asked) {
        SimulatedMember target = cluster.members.stream()
                .filter(member ->
                        member.address.equals(asked.request.getTunnel().getClientAddress()))
                .findAny()
                .orElseThrow();
        boolean silent = isSilentToMembers() || target.isSilentToMembers();
        boolean reachable = !silent && target.failure != Failure.KILLED;
        TunnelResponse.Builder response = TunnelResponse.newBuilder();
        if (asked.request.getTunnel().getProbe()) {
            response.setObstacle(reachable ? "" : "member " + id + " cannot reach it either");
            time.outside(
                    silent ? CONFIRM_NANOS : 0,
                    () -> asked.answer(Response.newBuilder().setTunnel(response)));
        } else if (reachable) {
            Tunnel tunnel = new Tunnel(asked.link, target);
            tunnels.put(asked.link, tunnel);
            target.accept(tunnel);
            if (announced.remove(asked.link) != null) {
                target.announced.put(tunnel, target.topology());
            }
            asked.answer(Response.newBuilder()
                    .setTunnel(response.setWelcome(target.welcome().setTunneled(true))));
        } else {
            asked.refuse(ErrorCode.UNAVAILABLE);
        }
    }

    private Welcome.Builder welcome() {
        return Welcome.newBuilder()
                .setVersion(1)
                .setClusterId("simulated")
                .setMemberId(id)
                .setIncarnation("1")
                .setLeader(hint())
                .setFrameBytesMax(1536 * 1024)
                .setKeyBytesMax(16_384)
                .setTxnOperationsMax(128)
                .setInFlightMax(1_024)
                .setCancelsReads(true)
                .setSkipsDeletedKeys(true)
                .setAcceptsJwt(true)
                .setTopology(topology());
    }

    private Topology topology() {
        Topology.Builder topology =
                Topology.newBuilder().setHistoryId("simulated").setHasLeader(leader != null);
        cluster.members.forEach(member -> topology.addMembers(Member.newBuilder()
                .setId(member.id)
                .setIncarnation("1")
                .setRaftAddress(member.id + ":7200")
                .setClientAddress(member.address)));
        return topology.build();
    }

    private Response.Builder status(Pending asked) {
        StatusResponse.Builder status = StatusResponse.newBuilder().setMemberId(id);
        if (!asked.request.getStatus().getBrief()) {
            status.setLeaderId(hint().getMemberId()).addAllMembers(topology().getMembersList());
        }
        return Response.newBuilder().setStatus(status);
    }

    private LeaderHint hint() {
        return leader == null
                ? LeaderHint.getDefaultInstance()
                : LeaderHint.newBuilder()
                        .setMemberId(leader.id)
                        .setClientAddress(leader.address)
                        .build();
    }
}
