package io.ratiskv.client.internal.kv;

import static io.ratiskv.client.TestClients.elsewhere;
import static io.ratiskv.client.fake.UntimedCluster.OPTIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Committed;
import io.ratiskv.client.ConflictException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.Put;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.ManualClock;
import io.ratiskv.client.fake.UntimedCluster;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.codec.KeyRpcs;
import io.ratiskv.protocol.KeyValue;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.Response;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When a transaction stops, with a manual clock, and a member that grants no reservations. */
class TransactionRunnerTest {
    private static final Duration DEADLINE = OPTIONS.deadline();
    private static final Duration MARGIN = Duration.ofMillis(100);

    private final FakeMember member = FakeMember.start(new FakeStore());
    private final Cluster cluster = UntimedCluster.connect(member, 10);
    private final ManualClock clock = new ManualClock();
    private final AtomicInteger attempts = new AtomicInteger();

    @AfterEach
    void close() {
        cluster.close(Duration.ZERO);
        member.close();
    }

    @Test
    void at_the_deadline_the_conflict_is_thrown_and_names_the_key() {
        assertThatThrownBy(() -> conflict(DEADLINE.multipliedBy(2).dividedBy(7), this::park))
                .isInstanceOfSatisfying(ConflictException.class, e -> {
                    assertThat(e.key()).isEqualTo(Bytes.of("n"));
                    assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                    assertThat(e.retryable()).isTrue();
                });
        assertThat(attempts).hasValue(3);
    }

    @Test
    void no_attempt_begins_that_would_end_within_the_margin_before_the_deadline() {
        Duration attempt = DEADLINE.minus(MARGIN).dividedBy(2);

        assertThatThrownBy(() -> conflict(attempt, this::park)).isInstanceOf(ConflictException.class);

        assertThat(attempts).hasValue(1);
    }

    @Test
    void no_attempt_begins_after_a_backoff_that_overran_into_the_margin() {
        Duration overrun = DEADLINE.minus(MARGIN);

        assertThatThrownBy(() -> conflict(Duration.ZERO, nanos -> clock.advance(overrun)))
                .isInstanceOf(ConflictException.class);

        assertThat(attempts).hasValue(1);
    }

    @Test
    void a_body_that_outlasts_the_deadline_is_not_committed() {
        assertThatThrownBy(() -> conflict(DEADLINE, this::park))
                .isInstanceOfSatisfying(UnavailableException.class, e -> {
                    assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                    assertThat(e).hasMessageContaining("outlasted the deadline");
                });
        assertThat(member.seen(BodyCase.COMMIT)).isEmpty();
    }

    @Test
    void a_read_only_body_runs_again_if_its_snapshot_has_a_key_that_had_expired() {
        KeyValue.Builder expired = KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("reset"))
                .setModRevision(1)
                .setExpiresAtMs(System.currentTimeMillis() - 60_000);
        Response overdue = Response.newBuilder()
                .setRange(RangeResponse.newBuilder().setRevision(1).addKvs(expired))
                .build();
        member.next(BodyCase.RANGE, (fake, request, out) -> fake.answer(out, request, overdue));

        Committed<Boolean> found = new TransactionRunner<>(
                        cluster, OPTIONS, tx -> tx.get("reset").isPresent(), clock::nanoTime, this::park)
                .run();

        assertThat(found.value()).isFalse();
        assertThat(found.attempts()).isEqualTo(2);
    }

    private void park(long nanos) {
        clock.advance(Duration.ofNanos(nanos));
    }

    /** Runs a transaction whose key is overwritten during every attempt. */
    private void conflict(Duration attemptTime, LongConsumer park) {
        new TransactionRunner<>(
                        cluster,
                        OPTIONS,
                        tx -> {
                            attempts.incrementAndGet();
                            tx.get("n");
                            tx.put("n", "1");
                            clock.advance(attemptTime);
                            elsewhere(() -> cluster.call(KeyRpcs.put(Put.of("n", "0")), OPTIONS)
                                    .join());
                            return 0;
                        },
                        clock::nanoTime,
                        park)
                .run();
    }
}
