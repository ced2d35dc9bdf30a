package io.ratiskv.client.simulation;

import static io.ratiskv.client.simulation.SimulatedThread.MILLI;
import static io.ratiskv.client.simulation.SimulatedThread.SECOND;

import com.google.protobuf.ByteString;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.simulation.SimulatedMember.Failure;
import io.ratiskv.client.simulation.SimulatedMember.Pending;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Three members with one log and one store. A schedule sets the faults, and reads the counters. */
final class SimulatedCluster {
    final FakeStore store = new FakeStore();
    final List<SimulatedMember> members = new ArrayList<>();
    final long oneWayNanos;

    long commitNanos;
    long readNanos;
    boolean withholdsStatus;
    /** Applies to each direction of each connection. */
    long bytesPerSecond;
    /** The share of requests, and that of responses, which a proxy drops without closing the connection. */
    double lostShare;

    double lateShare;
    double refusedShare;

    /** The bytes of all frames in both directions. */
    long bytes;

    /** The committed entries, including the first of each leader. */
    long entries;

    int proposedPuts;
    int reads;

    BiConsumer<Pending, Response> onHandled = (asked, response) -> {};
    LongConsumer onExpiry = lease -> {};

    private final SimulatedThread time;
    private final RandomGenerator random;
    private final Deque<Pending> uncommitted = new ArrayDeque<>();
    private final Map<Long, Long> expiries = new HashMap<>();
    private SimulatedMember leader;
    private long lastCommitNanos;

    SimulatedCluster(SimulatedThread time, RandomGenerator random) {
        this.time = time;
        this.random = random;
        this.oneWayNanos = random.nextLong(MILLI / 10, 5 * MILLI);
        for (int number = 1; number <= 3; number++) {
            members.add(new SimulatedMember(number, time, this));
        }
        leader = anyMember();
        members.forEach(member -> member.follow(leader));
        time.connectWith(() -> new SimulatedSocket(time, this));
        heal();
    }

    /** Ends the faults that affect all members. */
    void heal() {
        commitNanos = 2 * MILLI;
        readNanos = MILLI;
        bytesPerSecond = 1L << 30;
        lostShare = 0;
        lateShare = 0;
        refusedShare = 0;
    }

    boolean happens(double share) {
        return share > 0 && random.nextDouble() < share;
    }

    SimulatedMember leader() {
        return leader;
    }

    SimulatedMember anyMember() {
        return members.get(random.nextInt(members.size()));
    }

    private Stream<SimulatedMember> healthy() {
        return members.stream().filter(SimulatedMember::isHealthy);
    }

    /** Fails a member, unless one has failed already. It returns {@code absentNanos} after the election. */
    void fail(SimulatedMember member, Failure how, long electionNanos, long absentNanos) {
        if (healthy().count() < members.size()) {
            return;
        }
        member.fail(how);
        if (member == leader) {
            // The next leader has some of the entries, and commits them without responding.
            uncommitted.stream().limit(random.nextInt(uncommitted.size() + 1)).forEach(this::apply);
            uncommitted.clear();
            lastCommitNanos = 0;
            time.outside(random.nextLong(electionNanos), () -> healthy().forEach(other -> other.follow(null)));
            time.outside(electionNanos, () -> {
                leader = healthy().toList().get(random.nextInt(members.size() - 1));
                healthy().forEach(other -> other.follow(leader));
                // It learns of the new leader unless the write of its term hangs too.
                if (how == Failure.DISK_HANGS && random.nextBoolean()) {
                    member.follow(leader);
                }
                committed();
            });
        }
        time.outside(electionNanos + absentNanos, () -> {
            member.follow(leader);
            member.recover();
        });
    }

    void propose(Pending write) {
        proposedPuts += write.request.hasPut() ? 1 : 0;
        uncommitted.add(write);
        lastCommitNanos = Math.max(lastCommitNanos, time.now() + commitNanos);
        time.outside(lastCommitNanos - time.now(), () -> {
            if (uncommitted.remove(write)) {
                Response response = apply(write);
                time.outside(
                        happens(lateShare) ? random.nextLong(8 * SECOND) : 0, () -> write.answer(response.toBuilder()));
            }
        });
    }

    private Response apply(Pending write) {
        Response response = store.serve(write.request);
        if (response.hasLeaseGrant()
                && !expiries.containsKey(response.getLeaseGrant().getId())) {
            extend(
                    response.getLeaseGrant().getId(),
                    write,
                    response.getLeaseGrant().getTtlMs());
        }
        for (int i = 0; i < response.getLeaseKeepAlive().getTtlMsCount(); i++) {
            extend(
                    write.request.getLeaseKeepAlive().getIds(i),
                    write,
                    response.getLeaseKeepAlive().getTtlMs(i));
        }
        committed();
        return response;
    }

    private void committed() {
        entries++;
        members.forEach(SimulatedMember::applyCommitted);
    }

    /** A lease expires at the earliest moment that the protocol permits. */
    private void extend(long lease, Pending write, long ttlMillis) {
        long atNanos = write.arrivedNanos + (ttlMillis - 1) * MILLI;
        expiries.put(lease, atNanos);
        time.outside(atNanos - time.now(), () -> {
            if (expiries.remove(lease, atNanos) && hasLease(lease)) {
                store.endLease(lease);
                onExpiry.accept(lease);
            }
        });
    }

    boolean hasLease(long lease) {
        return store.leases().ids().contains(lease);
    }

    /** Returns how often the key has been written. */
    long version(String key) {
        RangeResponse found = store.serve(Request.newBuilder()
                        .setRange(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
                        .build())
                .getRange();
        return found.getKvsCount() == 0 ? 0 : found.getKvs(0).getVersion();
    }
}
