package io.ratiskv.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Consume;
import io.ratiskv.client.Message;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.internal.cluster.Taken;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates a consumer that needs a millisecond for an attempt, and whose returned messages wait for 30 seconds. */
class RedeliveryThrottleTest {
    private static final long MILLI = 1_000_000;

    private HeldMessages held = new HeldMessages(Consume.from("jobs").throttleRedeliveries());
    private long now;
    private long token;

    /** Delivers a message again, and advances the time until the consumer may take it. */
    private ReceivedMessage take(long id) {
        ReceivedMessage message =
                new ReceivedMessage(Message.to("jobs"), id, 1, 2, 0, "", ++token, Optional.empty(), Optional.empty());
        now += MILLI;
        held.update(new Taken(List.of(message), List.of(), false, Duration.ZERO), now, now);
        if (held.take(now).isEmpty()) {
            now += 1_000 * MILLI;
            assertThat(held.unthrottle(now)).isTrue();
            assertThat(held.take(now)).hasSize(1);
        }
        return message;
    }

    @Test
    void by_default_no_message_is_held_back() {
        held = new HeldMessages(Consume.from("jobs"));
        for (int id = 1; id <= 20_000; id++) {
            held.noteReturn(Settlement.later(take(id), Duration.ofSeconds(30)), now);
            held.forget(token);
        }

        assertThat(now).isEqualTo(20_000 * MILLI);
    }

    @ParameterizedTest
    @ValueSource(ints = {2_000, 20_000})
    void the_work_is_independent_of_the_backlog_reaches_its_end_and_resumes_with_a_success(int backlog) {
        TreeSet<Long> ready = LongStream.rangeClosed(1, backlog).boxed().collect(Collectors.toCollection(TreeSet::new));
        TreeMap<Long, Long> delayed = new TreeMap<>();
        long endReached = 0;
        while (now < 3_600_000 * MILLI) {
            now = ready.isEmpty() ? Math.max(now, delayed.firstKey()) : now;
            ready.addAll(delayed.headMap(now, true).values());
            delayed.headMap(now, true).clear();
            ReceivedMessage message = take(ready.pollFirst());
            held.noteReturn(Settlement.release(message), now);
            held.forget(token);
            delayed.put(now + 30_000 * MILLI, message.id());
            endReached = message.id() == backlog ? now : endReached;
        }

        assertThat(token / 3_600).as("attempts per second").isBetween(20L, 40L);
        assertThat(Duration.ofNanos(endReached)).isGreaterThan(Duration.ofMinutes(30));
        held.forget(take(1).token());
        long recovered = now;
        take(2);
        assertThat(now - recovered).isEqualTo(MILLI);
    }
}
