package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.protocol.Welcome;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The client reports an endpoint of another cluster, and writes nothing to it. */
class WrongClusterTest extends LeaderAndFollower {
    @Test
    void a_member_of_another_cluster_is_reported_immediately() {
        leader.welcome(Welcome.newBuilder().setVersion(1).setClusterId("theirs"));
        try (KvClient db = untimed(leader).clusterId("ours").build()) {

            assertThatThrownBy(() -> db.get("a")).isInstanceOf(WrongClusterException.class);
            assertThatThrownBy(() -> db.put("a", "1")).isInstanceOf(WrongClusterException.class);
        }
    }

    @Test
    void a_client_without_a_configured_cluster_id_is_pinned_to_the_first_cluster_it_reaches() {
        leader.welcome(Welcome.newBuilder().setVersion(1).setClusterId("first"));
        try (KvClient db = untimed(leader).build()) {
            db.put("a", "1");
            // As after a restore under another name, at the same address.
            leader.welcome(Welcome.newBuilder().setVersion(1).setClusterId("second"));
            leader.breakConnections();

            await().untilAsserted(() -> assertThatThrownBy(() -> db.get("a"))
                    .isInstanceOf(WrongClusterException.class)
                    .hasMessageContaining("'second'")
                    .hasMessageContaining("'first'"));
            assertThatThrownBy(() -> db.put("a", "2")).isInstanceOf(WrongClusterException.class);
            assertThat(store.applied()).isEqualTo(1);

            // It continues when its own cluster is back, after the delay between connection attempts.
            leader.welcome(Welcome.newBuilder().setVersion(1).setClusterId("first"));
            await().ignoreExceptions()
                    .until(() -> db.get("a").orElseThrow().valueText().equals("1"));
        }
    }

    @Tag("extended")
    @Test
    void a_wrong_cluster_is_reported_even_when_the_other_members_are_down() {
        leader.welcome(Welcome.newBuilder().setVersion(1).setClusterId("first"));
        follower.welcome(Welcome.newBuilder().setVersion(1).setClusterId("first"));
        try (KvClient db = untimed(leader, follower).build()) {
            db.put("a", "1");
            follower.close();
            leader.welcome(Welcome.newBuilder().setVersion(1).setClusterId("second"));
            leader.breakConnections();

            // A read waits for the other member until its deadline. It may also succeed before the connection is gone.
            Kv brief = db.withDeadline(Duration.ofSeconds(2));
            await().untilAsserted(
                            () -> assertThatThrownBy(() -> brief.get("a")).isInstanceOf(WrongClusterException.class));
        }
    }
}
