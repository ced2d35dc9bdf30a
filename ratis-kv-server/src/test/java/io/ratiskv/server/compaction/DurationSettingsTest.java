package io.ratiskv.server.compaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.QueueStatus;
import io.ratiskv.protocol.QueueStatusRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every duration that is measured in log time takes effect, from a minute to a week, and across restarts. */
@Tag("extended")
class DurationSettingsTest {
    /** Several times the number of revisions whose time a member remembers. */
    private static final int WRITES_PER_RETENTION = 16_000;

    @TempDir
    Path parent;

    @ParameterizedTest
    @ValueSource(strings = {"PT1M", "PT1H", "PT4H", "P1D", "P7D"})
    void history_is_retained_for_the_retention_time_and_at_most_two_percent_longer(Duration retention) {
        int retained = (int) Math.min(retention.toSeconds(), WRITES_PER_RETENTION);
        try (SimulatedMember member = new SimulatedMember(parent, retention)) {
            for (int write = 1; write <= 2 * retained; write++) {
                member.advance(retention.dividedBy(retained));
                long oldest = member.apply("put { key: 'heartbeat' }").getPut().getRevision() - retained;
                if (write == retained) {
                    member.restartFromSnapshot();
                } else if (write > retained && write % (retained / 20) == 0) {
                    assertThat(member.retention().underPressure(member.state(), Long.MAX_VALUE))
                            .as("compaction.pressed-retain-time")
                            .isBetween(oldest - retained / 50, oldest);
                    member.compact();
                    assertThat(member.state().compactRevision())
                            .as("compaction.retain-time")
                            .isBetween(oldest - retained / 50, oldest);
                }
            }
            assertThat(member.state().retention().revisionTimes().getSpansList())
                    .isNotEmpty()
                    .allMatch(span -> span.getLatestMs() - span.getEarliestMs() <= retention.toMillis() / 50);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT1M", "PT1H", "PT4H", "P1D", "P7D"})
    void timers_of_a_month_old_cluster_fire_within_a_second_of_their_duration(Duration duration) {
        try (SimulatedMember member = new SimulatedMember(parent, Duration.ofHours(1))) {
            member.advance(Duration.ofDays(30));
            Map<String, BooleanSupplier> timers = startTimers(member, duration.toMillis());
            member.restartFromSnapshot();

            member.advance(duration.minusSeconds(1));
            member.apply(List.of());
            timers.forEach(
                    (name, fired) -> assertThat(fired.getAsBoolean()).as(name).isFalse());
            member.restart();

            member.advance(Duration.ofSeconds(2));
            member.apply(List.of());
            timers.forEach(
                    (name, fired) -> assertThat(fired.getAsBoolean()).as(name).isTrue());
        }
    }

    /** Returns for each timer whether it has fired. */
    private static Map<String, BooleanSupplier> startTimers(SimulatedMember member, long millis) {
        """
        put { key: 'expiring' ttl_ms: $ }
        txn { success { add { key: 'counter' delta: 1 ttl_ms: $ } } }
        lease_grant { id: 1 detached: true ttl_ms: $ }
        put { key: 'leased' lease: 1 }
        open_session { identity: 'client' instance: 1 retention_ms: $ }
        queue { define { name: 'delay' } }
        commit { writes { send { queue: 'delay' delay_ms: $ } } }
        queue { define { name: 'message-ttl' } }
        commit { writes { send { queue: 'message-ttl' time_to_live_ms: $ } } }
        queue { define { name: 'queue-ttl' time_to_live_ms: $ } }
        commit { writes { send { queue: 'queue-ttl' } } }
        queue { define { name: 'dedupe' dedupe_ms: $ } }
        commit { writes { send { queue: 'dedupe' message_id: 'once' } } }
        queue { define { name: 'handler' handler_ms: $ } }
        commit { writes { send { queue: 'handler' } } }
        queue { receive { queue: 'handler' tokens: 4611686018427387905 } }
        queue { define { name: 'receive' } }
        commit { writes { send { queue: 'receive' } } }
        queue { receive { queue: 'receive' tokens: 4611686018427387906 timeout_ms: $ } }
        queue { define { name: 'backoff' backoff { first_ms: $ max_ms: $ multiplier_thousandths: 1000 } } }
        commit { writes { send { queue: 'backoff' } } }
        queue { receive { queue: 'backoff' tokens: 4611686018427387907 } }
        commit { writes { settle { token: 4611686018427387907 kind: RETRY } } }
        """.replace("$", Long.toString(millis)).lines().forEach(member::apply);

        Map<String, BooleanSupplier> timers = new TreeMap<>();
        for (String key : List.of("expiring", "counter", "leased")) {
            timers.put(key, () -> member.state().readAt(0).get(key.getBytes(UTF_8)) == null);
        }
        for (String queue : List.of("delay", "backoff")) {
            timers.put(queue, () -> status(member, queue).getReady() == 1);
        }
        for (String queue : List.of("message-ttl", "queue-ttl")) {
            timers.put(queue, () -> status(member, queue).getReady() == 0);
        }
        for (String queue : List.of("handler", "receive")) {
            timers.put(queue, () -> status(member, queue).getOut() == 0);
        }
        timers.put("session", () -> member.state().figures().sessions() == 0);
        timers.put("dedupe", () -> member.state().knownMessageIds() == 0);
        return timers;
    }

    private static QueueStatus status(SimulatedMember member, String queue) {
        return member.state()
                .queues()
                .status(
                        QueueStatusRequest.newBuilder().setQueue(queue).build(),
                        member.state().logTimeMillis())
                .orElseThrow()
                .getStatus();
    }
}
