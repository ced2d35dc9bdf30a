package io.ratiskv.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.fakes.FakeLeadership;
import io.ratiskv.server.fakes.FakeLog;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The follower n1 of five members, which n2 leads. */
class FollowerBandwidthTest {
    private static final long FROM_LEADER = FollowerBandwidth.PROBE_BYTES;

    private final Map<String, CompletableFuture<?>> sent = new HashMap<>();
    private long millis;
    private final FollowerBandwidth bandwidth = new FollowerBandwidth(
            new FakeLeadership(FakeLog.follower(1), "n1", "n1", "n2", "n3", "n4", "n5"),
            (peer, bytes) -> sent.computeIfAbsent(peer.memberId(), id -> new CompletableFuture<>()),
            () -> millis * 1_000_000);

    @Test
    void fast_links_to_a_majority_show_that_only_the_leaders_link_is_narrow() {
        assertThat(exceedsIfRespondingAfter(10, "n3", "n4")).isTrue();
    }

    @Test
    void links_of_a_similar_rate_do_not_count() {
        assertThat(exceedsIfRespondingAfter(300, "n3", "n4", "n5")).isFalse();
    }

    @Test
    void a_fast_link_within_one_zone_does_not_count() {
        assertThat(exceedsIfRespondingAfter(10, "n3")).isFalse();
    }

    @Test
    void the_other_followers_are_probed_once_in_each_interval() {
        bandwidth.exceeds(FROM_LEADER);
        sent.clear();
        millis = FollowerBandwidth.PROBE_INTERVAL.toMillis() - 1;
        bandwidth.exceeds(FROM_LEADER);
        assertThat(sent).isEmpty();

        millis++;
        bandwidth.exceeds(FROM_LEADER);
        assertThat(sent).containsOnlyKeys("n3", "n4", "n5");
    }

    private boolean exceedsIfRespondingAfter(long delayMillis, String... members) {
        bandwidth.exceeds(FROM_LEADER);
        millis = delayMillis;
        for (String member : members) {
            sent.get(member).complete(null);
        }
        millis = 500;
        return bandwidth.exceeds(FROM_LEADER);
    }
}
