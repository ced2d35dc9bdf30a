package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Welcome;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client learns the addresses of the members from their topology. */
class FollowedMembersTest extends HistoryFixture {
    private final FakeStore store = storeWith("k", "1");
    private final FakeMember first = member(store, history("aaaa"));
    private final FakeMember second = member(store, history("aaaa"));

    @Test
    void an_idle_client_survives_the_replacement_of_all_members() {
        first.announce(history("aaaa", first.address(), second.address()));
        second.announce(history("aaaa", first.address(), second.address()));
        SteppedTime time = SteppedTime.running();
        KvClient db = client(untimed(first), time);
        db.get("k");

        first.close();
        await().until(() -> !second.callers().isEmpty());
        FakeMember third = member(store, history("aaaa"));
        third.announce(history("aaaa", third.address()));
        await().until(() -> {
            second.announce(history("aaaa", third.address()));
            return !third.callers().isEmpty();
        });
        assertThat(time.elapsed()).as("before it pings an idle connection").isLessThan(Duration.ofSeconds(15));
        second.close();

        assertThat(read(db, "k")).isEqualTo("1");
    }

    @Tag("extended")
    @Test
    void a_new_list_replaces_the_learned_addresses_but_not_the_configured_ones() {
        FakeMember third = member(store, history("aaaa"));
        first.announce(history("aaaa", first.address(), second.address()));
        KvClient db = client(first);
        db.get("k");
        first.announce(history("aaaa", third.address()));
        db.get("k");
        first.close();
        third.close();

        await().untilAsserted(() -> assertThatThrownBy(
                        () -> db.withDeadline(Duration.ofSeconds(1)).get("k"))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContainingAll(first.address(), third.address()));
        assertThat(second.callers()).isEmpty();
    }

    @Test
    void no_call_waits_for_a_listed_address_that_does_not_respond() {
        second.pause();
        first.announce(history("aaaa", second.address()));
        first.next(Request.BodyCase.RANGE, Action.SERVE, Action.error(ErrorCode.NO_LEADER));
        Kv db = client(untimed(first)).withConsistency(Consistency.LOCAL);

        for (int i = 0; i < 10; i++) {
            assertThat(read(db, "k")).isEqualTo("1");
        }
    }

    @Test
    void a_listed_address_that_is_unreachable_does_not_hide_a_permanent_error() {
        second.close();
        first.welcome(Welcome.newBuilder().setVersion(1).setClusterId("ours"));
        first.announce(history("aaaa", second.address()));
        KvClient db = client(untimed(first));
        db.get("k");
        first.welcome(Welcome.newBuilder().setVersion(1).setClusterId("theirs"));
        first.breakConnections();

        assertThatThrownBy(() -> db.get("k")).isInstanceOf(WrongClusterException.class);
    }
}
