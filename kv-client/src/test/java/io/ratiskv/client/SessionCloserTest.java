package io.ratiskv.client;

import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.protocol.Request.BodyCase;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client with a random identity ends its session when it is closed. */
class SessionCloserTest {
    private final FakeStore store = new FakeStore();
    private final FakeMember member = FakeMember.start(store);
    private final SteppedTime time = SteppedTime.stopped();

    @AfterEach
    void close() {
        member.close();
    }

    /** Closing waits for the member only briefly. */
    private KvClient client(KvClientBuilder builder) {
        return stepped(builder, time);
    }

    @Test
    void closing_an_anonymous_client_closes_its_session() {
        KvClient db = client(untimed(member));
        db.put("a", "1");
        assertThat(store.sessions().open()).isEqualTo(1);

        db.close();

        assertThat(store.sessions().open()).isZero();
    }

    @Test
    void closing_a_named_client_keeps_its_session() {
        KvClient db = client(untimed(member).identity("i"));
        db.put("a", "1");

        db.close();

        assertThat(member.seen(BodyCase.CLOSE_SESSION)).isEmpty();
        assertThat(store.sessions().open()).isEqualTo(1);
    }

    @Test
    void a_client_that_never_wrote_sends_no_close_session_request() {
        KvClient db = client(untimed(member));
        db.get("a");

        db.close();

        assertThat(member.seen(BodyCase.CLOSE_SESSION)).isEmpty();
    }

    @Test
    void a_lost_close_session_response_does_not_block_close() {
        KvClient db = client(untimed(member));
        db.put("a", "1");
        member.script(request -> request.hasCloseSession() ? Action.LOSE_ANSWER : Action.SERVE);

        CompletableFuture<Void> closing = CompletableFuture.runAsync(() -> db.close(BEYOND_TIMEOUT));
        await().until(() -> store.sessions().open() == 0);
        time.start();

        assertThat(closing).succeedsWithin(TIMEOUT);
    }
}
