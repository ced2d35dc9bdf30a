package io.ratiskv.jepsen.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Consistency;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.StaleReadException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.jepsen.cluster.Member;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the limits on the staleness of reads. */
interface FreshnessContract extends ContractFixture {
    @Test
    default void an_acknowledged_write_is_visible_to_other_clients_through_every_member() {
        for (Member member : cluster().members()) {
            try (KvClient there = client().endpoints(member.endpoint()).build()) {
                for (int i = 0; i < 10; i++) {
                    db().put(key("a"), member.id() + i);
                    assertThat(there.get(key("a")).orElseThrow().valueText()).isEqualTo(member.id() + i);
                }
            }
        }
    }

    @Test
    default void a_local_read_eventually_sees_a_write() {
        db().put(key("a"), "1");
        for (Member member : cluster().members()) {
            try (KvClient there = client().endpoints(member.endpoint())
                    .consistency(Consistency.LOCAL)
                    .build()) {
                await().until(() -> there.get(key("a")).isPresent());
            }
        }
    }

    @Test
    default void a_local_read_waits_for_its_minimum_revision() {
        for (Member member : cluster().members()) {
            try (KvClient there = client().endpoints(member.endpoint()).build()) {
                for (int i = 0; i < 10; i++) {
                    long revision = db().put(key("a"), "" + i).revision();
                    RangeResult byView = there.withConsistency(Consistency.LOCAL)
                            .withMinRevision(revision)
                            .range(Range.key(key("a")));
                    assertThat(byView.revision()).isGreaterThanOrEqualTo(revision);
                    assertThat(byView.entries().get(0).valueText()).isEqualTo("" + i);
                    RangeResult byCall = there.range(
                            Range.key(key("a")).consistency(Consistency.LOCAL).minRevision(revision));
                    assertThat(byCall.entries().get(0).valueText()).isEqualTo("" + i);
                }
            }
        }
    }

    @Test
    default void a_read_with_an_unreachable_minimum_revision_times_out_with_a_retryable_error() {
        long now = db().put(key("a"), "1").revision();
        Duration timeout = Duration.ofMillis(500);
        UnavailableException waited = refused(
                UnavailableException.class,
                () -> db().withDeadline(timeout)
                        .withConsistency(Consistency.LOCAL)
                        .withMinRevision(now + 1_000_000)
                        .get(key("a")));
        assertThat(waited.retryable()).isTrue();
    }

    @Test
    default void a_bounded_read_reports_an_age_within_its_bound_or_fails() {
        db().put(key("a"), "1");
        Duration bound = Duration.ofSeconds(5);
        await().until(() -> {
            RangeResult read = db().withConsistency(Consistency.bounded(bound)).range(Range.key(key("a")));
            assertThat(read.age()).isBetween(Duration.ZERO, bound);
            return !read.entries().isEmpty();
        });
        Duration tight = Duration.ofMillis(1);
        try {
            RangeResult read = db().withDeadline(Duration.ofMillis(500))
                    .withConsistency(Consistency.bounded(tight))
                    .range(Range.key(key("a")));
            assertThat(read.age()).isLessThanOrEqualTo(tight);
        } catch (StaleReadException refused) {
            assertThat(refused.age()).isGreaterThanOrEqualTo(tight);
        } catch (UnavailableException late) { // On a busy machine the deadline ends while a member is asked.
            assertThat(late).hasMessageContaining("no response within the deadline");
        }
    }

    @Test
    default void a_linearizable_read_reports_an_age_of_zero() {
        db().put(key("a"), "1");
        assertThat(db().range(Range.key(key("a"))).age()).isZero();
    }
}
