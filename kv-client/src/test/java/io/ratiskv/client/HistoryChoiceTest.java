package io.ratiskv.client;

import static io.ratiskv.client.TestClients.retrying;
import static io.ratiskv.client.TestClients.untimed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Topology;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which history a client works with when members of one cluster name report different ones. */
class HistoryChoiceTest extends HistoryFixture {
    private static final Duration BRIEFLY = Duration.ofSeconds(1);

    private final FakeStore storeA = storeWith("k", "a");
    private final FakeStore storeB = storeWith("k", "b");

    @Tag("extended")
    @Test
    void a_new_client_refuses_to_choose_between_two_histories_with_leaders() {
        FakeMember a = member(storeA, history("aaaa"));
        FakeMember b = member(storeB, history("bbbb"));
        SteppedTime time = SteppedTime.stopped();
        KvClient db = client(untimed(a, b), time);

        assertThatThrownBy(() -> db.get("k"))
                .isInstanceOf(WrongClusterException.class)
                .hasMessageContainingAll(a.address() + " has history aaaa", b.address() + " has history bbbb");
        assertThatThrownBy(() -> db.put("k", "1")).isInstanceOf(WrongClusterException.class);
        assertThat(a.seen()).isEmpty();
        assertThat(b.seen()).isEmpty();
        assertThat(db.admin().status(b.address()).memberId()).isEqualTo(b.address());

        b.close();
        time.start();
        await().ignoreExceptions().until(() -> read(db, "k").equals("a"));
    }

    @Test
    void a_new_client_ignores_a_history_without_a_leader() {
        KvClient db = client(
                untimed(member(storeB, history("bbbb").setHasLeader(false)), member(storeA, history("aaaa"))),
                SteppedTime.stopped());

        for (int i = 0; i < 10; i++) {
            assertThat(read(db.withConsistency(Consistency.LOCAL), "k")).isEqualTo("a");
        }
    }

    @Test
    void a_new_client_waits_for_no_timeout_of_a_dead_or_paused_endpoint() {
        FakeMember dead = member(storeA, history("aaaa"));
        FakeMember paused = member(storeA, history("aaaa"));
        dead.close();
        paused.pause();

        assertThat(read(client(untimed(member(storeA, history("aaaa")), dead, paused)), "k"))
                .isEqualTo("a");
    }

    @Test
    void a_client_stays_with_its_history_while_that_responds_even_without_a_leader() {
        FakeMember first = member(storeA, history("aaaa"));
        FakeMember second = member(storeA, history("aaaa"));
        KvClient db = client(first, second);
        db.get("k");
        second.announce(history("aaaa").setHasLeader(false));
        FakeMember founder = replace(first, storeB, history("bbbb"));

        await().untilAsserted(() -> assertThatThrownBy(() -> db.admin().hash(founder.address()))
                .isInstanceOf(WrongClusterException.class)
                .hasMessageContainingAll("aaaa", "bbbb"));
        for (int i = 0; i < 10; i++) {
            assertThat(read(db.withConsistency(Consistency.LOCAL), "k")).isEqualTo("a");
        }
        assertThat(founder.seen()).isEmpty();
        assertThat(db.historyChanges()).isZero();
    }

    @Tag("extended")
    @Test
    void a_client_leaves_a_history_without_a_leader_for_its_restore_and_never_returns() {
        FakeMember first = member(storeA, history("aaaa"));
        FakeMember survivor = member(storeA, history("aaaa"));
        KvClient db = client(first, survivor);
        db.get("k");
        survivor.announce(history("aaaa").setHasLeader(false))
                .script(request -> FakeMember.Action.error(ErrorCode.NO_LEADER));
        FakeMember restored = replace(first, storeB, history("bbbb").addFormerHistoryIds("aaaa"));
        await().until(() -> read(db, "k").equals("b"));

        restored.close();
        survivor.announce(history("aaaa"));

        await().untilAsserted(
                        () -> assertThatThrownBy(() -> db.withDeadline(BRIEFLY).get("k"))
                                .isInstanceOf(UnavailableException.class)
                                .hasMessageContaining("which was restored from that one"));
        assertThat(db.historyChanges()).isEqualTo(1);
    }

    @Tag("extended")
    @Test
    void a_client_leaves_a_history_whose_connections_are_open_but_silent() {
        FakeMember first = member(storeA, history("aaaa"));
        FakeMember crashed = member(storeA, history("aaaa"));
        KvClient db = client(retrying(first, crashed));
        db.get("k");
        crashed.pause();
        replace(first, storeB, history("bbbb"));

        assertThat(read(db, "k")).isEqualTo("b");
    }

    @Test
    void a_client_returns_to_its_first_history_after_a_wiped_founder_has_yielded() {
        FakeMember only = member(storeA, history("aaaa"));
        KvClient db = client(only);
        db.put("k", "1");
        FakeMember founder = replace(only, storeB, history("bbbb"));
        assertThat(read(db, "k")).isEqualTo("b");
        db.put("k", "2");

        replace(founder, storeA, history("aaaa"));

        assertThat(read(db, "k")).isEqualTo("1");
        db.put("k", "3");
        assertThat(read(db, "k")).isEqualTo("3");
        assertThat(db.historyChanges()).isEqualTo(2);
    }

    @Tag("extended")
    @Test
    void a_starting_member_gets_no_request_until_its_history_is_known_and_has_a_leader() {
        FakeMember only = member(storeA, history("aaaa"));
        KvClient db = client(only);
        db.put("k", "1");
        FakeMember starting = replace(only, storeB, Topology.newBuilder());

        assertThatThrownBy(() -> db.withDeadline(BRIEFLY).get("k"))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("the member is starting");
        starting.announce(history("bbbb").setHasLeader(false));
        assertThatThrownBy(() -> db.withDeadline(BRIEFLY).get("k")).isInstanceOf(UnavailableException.class);
        assertThat(starting.seen(Request.BodyCase.RANGE)).isEmpty();

        starting.announce(history("bbbb"));
        assertThat(read(db, "k")).isEqualTo("b");
    }

    @Test
    void a_member_that_names_no_history_is_accepted() {
        FakeMember only = member(storeA, history("aaaa"));
        KvClient db = client(only);
        db.get("k");
        replace(only, storeA, history(""));

        assertThat(read(db, "k")).isEqualTo("a");
        assertThat(db.historyChanges()).isZero();
    }
}
