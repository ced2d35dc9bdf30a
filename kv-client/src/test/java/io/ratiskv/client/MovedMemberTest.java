package io.ratiskv.client;

import static io.ratiskv.client.TestClients.retrying;
import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.SnapshotResponse;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests that only one member can serve, while that member crashes and restarts. */
class MovedMemberTest {
    @Tag("extended")
    @Test
    void a_silently_dropped_connection_is_replaced_within_the_call() {
        FakeStore store = new FakeStore();
        try (FakeMember member = FakeMember.start(store);
                KvClient db = retrying(member).build()) {
            db.admin().status(member.address());
            member.moveAway();
            assertThat(db.admin().status(member.address()).memberId()).isEqualTo(member.address());
        }
    }

    @Tag("extended")
    @Test
    void a_slow_response_is_awaited_on_the_same_connection() throws IOException {
        record Copy(Request request, DataOutputStream out) {}
        List<Copy> copies = new CopyOnWriteArrayList<>();
        SteppedTime time = SteppedTime.running();
        try (FakeMember member = FakeMember.start(new FakeStore());
                KvClient db = stepped(retrying(member), time)) {
            member.script(request -> (asked, question, out) -> copies.add(new Copy(question, out)));
            CompletableFuture<Long> index =
                    CompletableFuture.supplyAsync(() -> db.admin().snapshot(member.address()));
            await().until(() -> !copies.isEmpty());

            // The snapshot takes five seconds; copies of the request change nothing.
            Duration end = time.elapsed().plusSeconds(5);
            await().until(() -> time.elapsed().compareTo(end) >= 0);
            for (Copy copy : copies) {
                answer(7).run(member, copy.request(), copy.out());
            }

            assertThat(index).succeedsWithin(TIMEOUT).isEqualTo(7L);
            assertThat(copies.stream().map(Copy::out).distinct())
                    .as("connections, of which none was given up")
                    .hasSize(1);
        }
    }

    @Test
    void a_call_to_one_member_is_retried_after_a_broken_connection() {
        FakeStore store = new FakeStore();
        try (FakeMember member = FakeMember.start(store);
                KvClient db = untimed(member).build()) {
            member.next(Request.BodyCase.SNAPSHOT, Action.BREAK, answer(7));
            assertThat(db.admin().snapshot(member.address())).isEqualTo(7);
        }
    }

    @Test
    void a_member_that_breaks_every_connection_is_not_retried_indefinitely() {
        FakeStore store = new FakeStore();
        try (FakeMember member = FakeMember.start(store);
                KvClient db = untimed(member).build()) {
            member.next(Request.BodyCase.SNAPSHOT, Action.BREAK, Action.BREAK, answer(7));
            assertThatThrownBy(() -> db.admin().snapshot(member.address()))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("cannot serve");
        }
    }

    private static Action answer(long index) {
        return (member, request, out) -> member.answer(
                out,
                request,
                Response.newBuilder()
                        .setSnapshot(SnapshotResponse.newBuilder().setIndex(index))
                        .build());
    }
}
