package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.protocol.Request.BodyCase.RANGE;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.protocol.ErrorCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class NearestMemberTest extends LeaderAndFollower {
    private static final Range LOCAL = Range.key("a").consistency(Consistency.LOCAL);

    @Test
    void the_nearest_member_serves_reads_until_it_is_down() {
        try (KvClient db = untimed(leader).nearest(follower.address()).build()) {

            for (int i = 0; i < 3; i++) {
                db.get("a");
                db.range(LOCAL);
            }
            assertThat(follower.seen(RANGE)).hasSize(6);

            follower.close();
            db.range(LOCAL);
            assertThat(leader.seen(RANGE)).hasSize(1);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_LEADER", "UNAVAILABLE", "STALE_READ"})
    void reads_and_watches_leave_a_nearest_member_that_is_cut_off(ErrorCode code) throws InterruptedException {
        follower.script(request -> Action.errorUntilAfterTheDeadline(code));
        try (KvClient db = untimed(leader).nearest(follower.address()).build();
                WatchStream watch = db.watch(Watch.key("a"))) {
            assertThat(db.get("a")).isEmpty();
            assertThat(watch.poll(TIMEOUT)).isPresent();
        }
    }

    @Test
    void a_local_read_after_failover_requires_the_last_revision_that_the_client_read() {
        try (KvClient db = untimed(leader).nearest(follower.address()).build()) {
            db.put("a", "1");
            follower.next(RANGE, Action.BREAK);
            long read = db.range(LOCAL).revision();

            follower.close();
            db.range(LOCAL);

            assertThat(leader.seen(RANGE))
                    .last()
                    .extracting(request -> request.getRange().getMinRevision())
                    .isEqualTo(read);
        }
    }
}
