package io.ratiskv.cli.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LimitFindingsTest {
    @Test
    void each_limit_and_queue_that_is_nearly_full_has_one_finding_for_all_members() {
        MetricsText member = MetricsText.parse("""
                ratiskv_limit_used_ratio{limit="leases"} 0.8
                ratiskv_limit_used_ratio{limit="watches"} NaN
                ratiskv_limit_used_ratio{limit="storage"} 0.9
                ratiskv_limit_used_ratio{limit="queues"} 0.9
                ratiskv_limit_used_ratio{limit="prefetch"} 1
                ratiskv_limit_largest_user_state{limit="queues",user="queues reply*"} 1
                ratiskv_queue_blocking_ratio{queue="a",topic=""} 1
                ratiskv_queue_blocking_ratio{queue="a",topic="events"} 1
                ratiskv_queue_blocking_ratio{queue="b",topic=""} 0.9
                ratiskv_queue_dead_letters_used_ratio{queue="b"} 0.9
                ratiskv_queue_orphaned_queues{example="c.dead"} 3
                """);

        assertThat(LimitFindings.of(List.of(member, member)))
                .map(finding -> finding.severity() + " " + finding.what())
                .containsExactly(
                        "NOTE the shared limit 'prefetch' is 100% used",
                        "WARNING the shared limit 'queues' is 90% used; largest user: queues reply*",
                        "CRITICAL queue a is 100% full; at the limit, sends to a are rejected, which blocks its topics: events",
                        "WARNING the dead-letter queue of b is 90% full; at the limit, sends to b are rejected",
                        "NOTE dead-letter queues without a source queue: 3, such as c.dead");
    }

    @Test
    void the_finding_about_stored_responses_names_the_command_that_lists_sessions() {
        MetricsText member = MetricsText.parse("ratiskv_limit_used_ratio{limit=\"response_bytes_of_user\"} 1\n");

        assertThat(LimitFindings.of(List.of(member))).singleElement().asString().contains("'kvctl session list'");
    }
}
