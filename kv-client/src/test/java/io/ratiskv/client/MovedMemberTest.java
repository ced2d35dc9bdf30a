package io.ratiskv.client;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.SnapshotResponse;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests that only one member can serve, while that member crashes and restarts. */
class MovedMemberTest {
    @Tag("extended")
    @Test
    void a_silently_dropped_connection_is_replaced_within_the_call() {
        FakeStore store = new FakeStore();
        try (FakeMember member = FakeMember.start(store);
                KvClient db = shortDeadline(member)) {
            db.admin().status(member.address());
            member.moveAway();
            assertThat(db.admin().status(member.address()).memberId()).isEqualTo(member.address());
        }
    }

    @Tag("extended")
    @Test
    void a_slow_response_is_awaited_on_the_same_connection() {
        FakeStore store = new FakeStore();
        try (FakeMember member = FakeMember.start(store);
                KvClient db = shortDeadline(member)) {
            long begun = System.nanoTime();
            // The last packets of a snapshot that took five seconds; copies of the request change nothing.
            Set<DataOutputStream> askedOver = ConcurrentHashMap.newKeySet();
            member.script(request -> (asked, question, out) -> {
                askedOver.add(out);
                answerAfter(begun, asked, question, out);
            });
            assertThat(db.admin().snapshot(member.address())).isEqualTo(7);
            assertThat(askedOver).as("connections, of which none was given up").hasSize(1);
        }
    }

    private static KvClient shortDeadline(FakeMember member) {
        return KvClient.builder()
                .endpoints(List.of(member.address()))
                .deadline(TIMEOUT)
                .attemptTimeout(Duration.ofMillis(100))
                .build();
    }

    private static void answerAfter(long begun, FakeMember member, Request question, DataOutputStream out) {
        CompletableFuture.runAsync(
                () -> {
                    try {
                        answer(7).run(member, question, out);
                    } catch (IOException closed) {
                        throw new UncheckedIOException(closed);
                    }
                },
                CompletableFuture.delayedExecutor(
                        begun + Duration.ofSeconds(5).toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS));
    }

    @Test
    void a_call_to_one_member_is_retried_after_a_broken_connection() {
        FakeStore store = new FakeStore();
        try (FakeMember member = FakeMember.start(store);
                KvClient db =
                        KvClient.builder().endpoints(List.of(member.address())).build()) {
            member.next(Request.BodyCase.SNAPSHOT, Action.BREAK, answer(7));
            assertThat(db.admin().snapshot(member.address())).isEqualTo(7);
        }
    }

    @Test
    void a_member_that_breaks_every_connection_is_not_retried_indefinitely() {
        FakeStore store = new FakeStore();
        try (FakeMember member = FakeMember.start(store);
                KvClient db =
                        KvClient.builder().endpoints(List.of(member.address())).build()) {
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
