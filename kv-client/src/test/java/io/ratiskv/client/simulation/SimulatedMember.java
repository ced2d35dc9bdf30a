package io.ratiskv.client.simulation;

import static io.ratiskv.client.simulation.SimulatedThread.MILLI;
import static io.ratiskv.client.simulation.SimulatedThread.SECOND;

import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Event;
import io.ratiskv.protocol.KeyValue;
import io.ratiskv.protocol.LeaderHint;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.protocol.Topology;
import io.ratiskv.protocol.WatchControlRequest;
import io.ratiskv.protocol.WatchControlResponse;
import io.ratiskv.protocol.WatchResponse;
import io.ratiskv.protocol.Welcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Speaks the protocol for one member of a {@link SimulatedCluster}. */
final class SimulatedMember {
    enum Failure {
        /** Its connections are reset, and new ones are refused. */
        KILLED,
        /** It accepts connections, and reads nothing until it recovers. */
        FROZEN,
        /** It responds to pings, and holds other requests until it notices that it has no majority. */
        CUT_OFF,
        /** It responds to pings, and holds other requests until their deadlines. */
        DISK_HANGS
    }

    private static final long STEP_DOWN_NANOS = 2 * SECOND;

    final String address;
    private final SimulatedThread time;
    private final SimulatedCluster cluster;
    private final List<SimulatedSocket> sockets = new ArrayList<>();
    private final List<Runnable> unread = new ArrayList<>();
    private final Set<Pending> pending = new LinkedHashSet<>();
    /** The revision up to which each watch has been sent. */
    private final Map<Pending, Long> watches = new LinkedHashMap<>();

    private @Nullable Failure failure;
    private @Nullable SimulatedMember leader;

    SimulatedMember(int number, SimulatedThread time, SimulatedCluster cluster) {
        this.address = "127.0.0.1:" + number;
        this.time = time;
        this.cluster = cluster;
    }

    /** A request that has not had its last response. */
    final class Pending {
        final Request request;
        final long sentNanos;
        final long arrivedNanos = time.now();
        private final SimulatedSocket socket;
        private final boolean responseLost;
        private boolean proposed;

        private Pending(SimulatedSocket socket, Request request, long sentNanos) {
            this.socket = socket;
            this.request = request;
            this.sentNanos = sentNanos;
            this.responseLost = !request.hasHello() && cluster.happens(cluster.lostShare);
        }

        void answer(Response.Builder response) {
            if (pending.remove(this)) {
                send(response);
            }
        }

        private void send(Response.Builder response) {
            Response frame = response.setRequestId(request.getRequestId()).build();
            if (!responseLost) {
                whenRunning(() -> socket.respond(frame, () -> cluster.onHandled.accept(this, frame)));
            }
        }

        private void refuse(ErrorCode code) {
            answer(Response.newBuilder()
                    .setError(Error.newBuilder()
                            .setCode(proposed ? ErrorCode.OUTCOME_UNKNOWN : code)
                            .setLeader(hint())));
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
        unread.forEach(Runnable::run);
        unread.clear();
    }

    void follow(@Nullable SimulatedMember newLeader) {
        leader = newLeader;
        List.copyOf(pending).forEach(held -> held.refuse(ErrorCode.NO_LEADER));
    }

    void resetConnections() {
        sockets.forEach(SimulatedSocket::reset);
        sockets.clear();
    }

    boolean accept(SimulatedSocket socket) {
        return failure != Failure.KILLED && sockets.add(socket);
    }

    void receive(SimulatedSocket socket, Request request, long sentNanos) {
        if (request.hasHello() || !cluster.happens(cluster.lostShare)) {
            whenRunning(() -> serve(new Pending(socket, request, sentNanos)));
        }
    }

    private void whenRunning(Runnable task) {
        if (failure == Failure.FROZEN) {
            unread.add(task);
        } else {
            task.run();
        }
    }

    private void serve(Pending asked) {
        Request request = asked.request;
        pending.add(asked);
        if (request.getDeadlineMs() > 0) {
            time.outside(request.getDeadlineMs() * MILLI, () -> asked.refuse(ErrorCode.DEADLINE_EXCEEDED));
        }
        if (request.hasHello()) {
            asked.answer(Response.newBuilder().setWelcome(welcome()));
        } else if (request.hasStatus() && !request.getStatus().getFresh()) {
            if (!cluster.withholdsStatus) {
                asked.answer(status());
            }
        } else if (request.hasWatchControl()) {
            control(asked);
        } else if (leader == null) {
            asked.refuse(ErrorCode.NO_LEADER);
        } else if (cluster.happens(cluster.refusedShare)) {
            asked.refuse(ErrorCode.OVERLOADED);
        } else if (request.hasStatus() || request.hasRange() || request.hasWatch()) {
            cluster.reads += request.hasRange() ? 1 : 0;
            time.outside(cluster.readNanos, () -> read(asked));
        } else if (leader != this) {
            asked.refuse(ErrorCode.NOT_LEADER);
        } else {
            asked.proposed = true;
            if (isHealthy()) {
                cluster.propose(asked);
            }
        }
    }

    private void read(Pending asked) {
        if (!isHealthy() || !cluster.leader().isHealthy()) {
            return;
        }
        if (!asked.request.hasWatch()) {
            asked.answer(asked.request.hasStatus() ? status() : cluster.store.serve(asked.request).toBuilder());
        } else if (pending.remove(asked)) {
            long start = asked.request.getWatch().getStartRevision();
            long position = start == 0 ? cluster.store.revision() : start - 1;
            watches.put(asked, position);
            asked.send(frame(WatchResponse.Kind.CREATED, position));
            sendEvents();
        }
    }

    private void control(Pending asked) {
        WatchControlRequest control = asked.request.getWatchControl();
        Optional<Pending> watch = watches.keySet().stream()
                .filter(one -> one.socket.equals(asked.socket) && one.request.getRequestId() == control.getWatch())
                .findAny();
        if (control.getCancel()) {
            watch.ifPresent(watches::remove);
        } else if (control.getProgress()) {
            watch.ifPresent(
                    one -> one.send(frame(WatchResponse.Kind.PROGRESS, Objects.requireNonNull(watches.get(one)))));
        }
        asked.answer(Response.newBuilder()
                .setWatchControl(WatchControlResponse.newBuilder().setFound(watch.isPresent())));
    }

    /** Sends one event for each new revision. */
    void sendEvents() {
        watches.keySet().removeIf(watch -> !watch.socket.isOpen());
        watches.replaceAll((watch, position) -> {
            for (long revision = position + 1; revision <= cluster.store.revision(); revision++) {
                Response.Builder frame = frame(WatchResponse.Kind.EVENTS, revision);
                frame.getWatchBuilder()
                        .addEvents(Event.newBuilder()
                                .setKv(KeyValue.newBuilder()
                                        .setKey(watch.request.getWatch().getKey())
                                        .setModRevision(revision)));
                watch.send(frame);
            }
            return cluster.store.revision();
        });
    }

    private static Response.Builder frame(WatchResponse.Kind kind, long revision) {
        return Response.newBuilder()
                .setContinues(true)
                .setWatch(WatchResponse.newBuilder().setKind(kind).setRevision(revision));
    }

    private Welcome.Builder welcome() {
        Topology.Builder topology =
                Topology.newBuilder().setHistoryId("simulated").setHasLeader(leader != null);
        cluster.members.forEach(member -> topology.addMembersBuilder().setClientAddress(member.address));
        return Welcome.newBuilder()
                .setVersion(1)
                .setMemberId(address)
                .setLeader(hint())
                .setTopology(topology);
    }

    private Response.Builder status() {
        StatusResponse.Builder status =
                StatusResponse.newBuilder().setMemberId(address).setLeaderId(hint().getClientAddress());
        cluster.members.forEach(
                member -> status.addMembersBuilder().setId(member.address).setClientAddress(member.address));
        return Response.newBuilder().setStatus(status);
    }

    private LeaderHint hint() {
        return LeaderHint.newBuilder()
                .setClientAddress(leader == null ? "" : leader.address)
                .build();
    }
}
