package io.ratiskv.client;

import static io.ratiskv.client.TestClients.retrying;
import static io.ratiskv.client.TestClients.stepped;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;

/** Clients with an identity, at one scripted member. */
abstract class SessionFixture {
    final FakeStore store = new FakeStore();
    final FakeMember member = FakeMember.start(store);

    @AfterEach
    void close() {
        member.close();
    }

    KvClient open(String identity) {
        return stepped(retrying(member).identity(identity));
    }

    /** A put of which the caller cannot know what became. */
    RequestId unknownPut(KvClient db, Action action) {
        // Opens the session, so that all of the little time is the write's.
        db.unresolved();
        member.script(request -> request.hasPut() ? action : Action.SERVE);
        KvException failure;
        do {
            failure = catchThrowableOfType(
                    KvException.class,
                    () -> db.withDeadline(Duration.ofMillis(300)).put("a", "unknown"));
            // On a busy machine the time may be over before anything was sent.
        } while (failure instanceof UnavailableException);
        assertThat(failure).isInstanceOf(OutcomeUnknownException.class);
        OutcomeUnknownException unknown = (OutcomeUnknownException) failure;
        assertThat(unknown.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(unknown.retryable()).isFalse();
        assertThat(unknown.requestId()).contains(unknown.id());
        // Behind it on the same connection: on a busy machine the write may not have been read yet.
        db.get("a");
        member.script(request -> Action.SERVE);
        return unknown.id();
    }
}
