package io.ratiskv.junit;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.UnavailableException;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Uses the extension as an application's test does. */
class KvClusterIT {
    @RegisterExtension
    static final KvCluster one = KvCluster.members(1);

    private static boolean nestedTestsHaveRun;

    @Test
    void a_test_reads_and_writes(KvClient client) {
        client.put("fruit", "apple");

        assertThat(one.client().get("fruit").map(KeyValue::valueText)).contains("apple");
    }

    @Test
    void a_killed_member_does_not_respond_and_restarts_with_its_data(KvClient client) {
        client.put("kept", "1");

        one.kill("n1");
        // On a slow machine, the deadline can pass before the client has noticed the end of the connection.
        await().untilAsserted(() -> assertThatThrownBy(
                        () -> client.withDeadline(Duration.ofMillis(200)).get("kept"))
                .isInstanceOf(UnavailableException.class)
                .hasMessageMatching("(?s).*(refused|closed by the member).*"));

        one.restart("n1");
        assertThat(client.get("kept").map(KeyValue::valueText)).contains("1");
    }

    @Test
    void a_member_that_does_not_start_is_reported_with_its_log() {
        KvCluster wrong = KvCluster.members(1).setting("read.threads", "many");

        assertThatThrownBy(wrong::start)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("read.threads");
    }

    @Nested
    class Nested_classes {
        @Test
        void nested_tests_share_the_cluster_and_leave_it_running(KvClient client) {
            client.put("nested", "1");
            nestedTestsHaveRun = true;
        }
    }

    @AfterAll
    static void the_cluster_continues() {
        assertThat(one.client().get("nested").isPresent()).isEqualTo(nestedTestsHaveRun);
    }

    @Nested
    class Three_members {
        @RegisterExtension
        final KvCluster three = KvCluster.members(3);

        @Test
        @DisabledOnOs(OS.WINDOWS)
        void the_cluster_stays_available_when_its_leader_is_killed_or_paused() {
            Kv client = three.client().withDeadline(TIMEOUT);
            String first = three.leader();

            three.kill(first);
            client.put("after", "kill");
            three.restart(first);

            String second = three.leader();
            three.pause(second);
            client.put("after", "pause");
            assertThat(three.leader()).isNotEqualTo(second);
            three.resume(second);

            assertThat(client.get("after").map(KeyValue::valueText)).contains("pause");
            assertThat(three.endpoints()).doesNotContainAnyElementsOf(one.endpoints());
        }
    }
}
