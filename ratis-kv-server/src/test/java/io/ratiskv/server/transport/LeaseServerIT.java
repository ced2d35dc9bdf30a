package io.ratiskv.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LeaseGrantRequest;
import io.ratiskv.protocol.LeaseTimeToLiveRequest;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.StatusRequest;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.server.testing.EmbeddedCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members over real Ratis, otherwise idle: the expiry of leases and keys, and what followers know of it. */
class LeaseServerIT {
    private static final int MEMBERS = 3;
    private static final long TTL_MS = 3_000;
    /** Takes at least ten entries to delete. */
    private static final int BACKLOG = 20_000;

    private static final long MEASURING_ERROR_MS = 500;

    @TempDir
    Path root;

    private EmbeddedCluster cluster;
    private final List<RawClient> clients = new ArrayList<>();
    private long requests = 1;

    @BeforeEach
    void start_three_members() throws Exception {
        cluster = EmbeddedCluster.numberedFrom(0, root, MEMBERS, RawClient.LONG_DEADLINE)
                .start();
        connect();
    }

    private void connect() throws Exception {
        for (int i = 0; i < MEMBERS; i++) {
            clients.add(new RawClient(new InetSocketAddress(
                            InetAddress.getLoopbackAddress(), cluster.member(i).clientPort()))
                    .greeted());
        }
    }

    @AfterEach
    void stop_them() throws Exception {
        for (RawClient client : clients) {
            client.close();
        }
        cluster.close();
    }

    @Test
    @Tag("real-time")
    void an_idle_leader_expires_a_lease_no_earlier_than_the_remaining_ttl_that_a_follower_reported() throws Exception {
        await().until(() -> leader() >= 0);
        RawClient leader = clients.get(leader());
        RawClient follower = clients.get((leader() + 1) % MEMBERS);
        long granted = System.nanoTime();
        Response grant = ask(
                leader,
                Request.newBuilder()
                        .setLeaseGrant(LeaseGrantRequest.newBuilder().setTtlMs(TTL_MS)));
        long id = grant.getLeaseGrant().getId();
        long revision = ask(
                        leader,
                        Request.newBuilder()
                                .setPut(PutRequest.newBuilder()
                                        .setKey(ByteString.copyFromUtf8("a"))
                                        .setLease(id)))
                .getPut()
                .getRevision();
        assertThat(status(leader).getLeases()).isEqualTo(1);

        // The remaining time and the newest stamp add up to the deadline, unless log time has passed that no stamp has
        // yet.
        long least = Long.MAX_VALUE;
        long most = Long.MIN_VALUE;
        long safeUntil = granted + TimeUnit.MILLISECONDS.toNanos(TTL_MS);
        while (true) {
            long asked = System.nanoTime();
            Response answer = ask(
                    follower,
                    Request.newBuilder()
                            .setLeaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                                    .setId(id)
                                    .setKeys(true)));
            if (answer.hasError()) {
                assertThat(answer.getError().getCode()).isEqualTo(ErrorCode.LEASE_NOT_FOUND);
                break;
            }
            long remaining = answer.getLeaseTimeToLive().getLease().getRemainingMs();
            long deadline = remaining + status(follower).getLogTimeMs();
            least = Math.min(least, deadline);
            most = Math.max(most, deadline);
            safeUntil = Math.max(safeUntil, asked + TimeUnit.MILLISECONDS.toNanos(remaining));
            assertThat(answer.getLeaseTimeToLive().getKeysList()).containsExactly(ByteString.copyFromUtf8("a"));
        }
        assertThat(System.nanoTime() - safeUntil)
                .as("nanoseconds after what was promised")
                .isNotNegative();
        assertThat(most - least)
                .as("milliseconds that a follower knew of before it had a stamp for them")
                .isGreaterThan(100);
        for (RawClient member : clients) {
            Response range = ask(
                    member,
                    Request.newBuilder().setRange(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"))));
            assertThat(range.getRange().getKvsCount()).isZero();
            assertThat(range.getRange().getRevision()).isEqualTo(revision + 1);
            assertThat(status(member).getLeases()).isZero();
        }
    }

    @Test
    @Tag("real-time")
    void no_member_returns_a_key_that_has_expired_in_an_outage_or_waits_for_its_deletion() throws Exception {
        await().until(() -> leader() >= 0);
        RawClient leader = clients.get(leader());
        for (int first = 0; first < BACKLOG; first += 1_000) {
            CommitRequest.Builder commit = CommitRequest.newBuilder().setReadRevision(1);
            for (int i = first; i < first + 1_000; i++) {
                commit.addWritesBuilder().getPutBuilder().setKey(session(i)).setTtlMs(2 * TTL_MS);
            }
            assertThat(ask(leader, Request.newBuilder().setCommit(commit)).hasCommit())
                    .isTrue();
        }
        ask(
                leader,
                Request.newBuilder()
                        .setPut(PutRequest.newBuilder().setKey(session(BACKLOG)).setTtlMs(600_000)));
        RangeRequest.Builder last = RangeRequest.newBuilder().setKey(session(BACKLOG - 1));
        long expiresAt = ask(leader, Request.newBuilder().setRange(last))
                .getRange()
                .getKvs(0)
                .getExpiresAtMs();
        stop_them();
        await().until(() -> System.currentTimeMillis() > expiresAt + MEASURING_ERROR_MS);

        clients.clear();
        cluster.start();
        connect();

        RangeRequest.Builder count = RangeRequest.newBuilder()
                .setKey(session(BACKLOG - 10))
                .setRangeEnd(session(BACKLOG + 1))
                .setCountOnly(true);
        for (RawClient member : clients) {
            assertThat(ask(member, Request.newBuilder().setRange(last)).getRange())
                    .satisfies(range -> assertThat(range.getRevision()).isPositive())
                    .satisfies(range -> assertThat(range.getKvsList()).isEmpty());
            assertThat(ask(member, Request.newBuilder().setRange(count))
                            .getRange()
                            .getCount())
                    .isEqualTo(1);
        }
    }

    private static ByteString session(int number) {
        return ByteString.copyFromUtf8("sessions/%06d".formatted(number));
    }

    private int leader() throws IOException {
        for (int i = 0; i < MEMBERS; i++) {
            if (status(clients.get(i)).getRole() == StatusResponse.Role.LEADER) {
                return i;
            }
        }
        return -1;
    }

    private StatusResponse status(RawClient client) throws IOException {
        return ask(client, Request.newBuilder().setStatus(StatusRequest.getDefaultInstance()))
                .getStatus();
    }

    private Response ask(RawClient client, Request.Builder request) throws IOException {
        return client.askUntilAvailable(request.setRequestId(++requests));
    }
}
