package io.ratiskv.server.reservation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.mvcc.KeyInterval;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReservationsTest {
    private static final long HOLD = 5 * Reservations.DELAY_STEP_NANOS;
    private static final long DELAY = 10 * HOLD;
    private static final long WAIT = 100 * HOLD;

    /** By time in thousandths, which keep the timers of one instant in order. */
    private final TreeMap<Long, Runnable> timers = new TreeMap<>();

    private final List<String> events = new ArrayList<>();
    private final Map<Long, Runnable> submitted = new HashMap<>();
    private final Reservations.Client client = new FakeClient();
    private boolean isLeader = true;
    private final Reservations reservations = new Reservations(() -> isLeader, 5);
    private long now;
    private int scheduled;
    private long requests;

    private final class FakeClient implements Reservations.Client {
        @Override
        public Runnable after(long nanos, Runnable task) {
            long due = (now + nanos) * 1_000 + scheduled++;
            timers.put(due, task);
            return () -> timers.remove(due);
        }

        @Override
        public long requestsSoFar() {
            return requests;
        }
    }

    @Test
    void reservations_on_one_key_are_granted_in_order_and_those_on_another_at_once() {
        request(1, "a", "a");
        request(2, "a", "a");
        request(3, "a", "a");
        request(4, "b", "b");
        expect("1 ALONE", "4 ALONE");

        commit(1, "a", "a");
        expect("1 submitted");
        settle(1);
        expect("2 CONTENDED");
        reservations.release(2);
        expect("3 CONTENDED");
    }

    @Test
    void transactions_that_only_read_the_same_key_do_not_wait_for_each_other() {
        request(1, "ax", "a");
        request(2, "bx", "b");

        expect("1 ALONE", "2 ALONE");
    }

    @Test
    void a_reservation_waits_for_earlier_commits_and_delays_later_ones_until_its_own_has_an_outcome() {
        commit(1, "b", "b");
        request(2, "abc", "z");
        commit(3, "c", "c");
        commit(4, "d", "d");
        expect("1 submitted", "4 submitted");

        settle(1);
        expect("2 CONTENDED");
        commit(2, "abc", "z");
        advance(2 * HOLD);
        expect("2 submitted");
        settle(2);
        expect("3 submitted");
    }

    @Test
    void delayed_commits_precede_the_next_reservation_unless_they_are_defeated() {
        request(1, "a", "a");
        request(2, "a", "a");
        commit(3, "", "a");
        commit(4, "a", "a");
        commit(1, "a", "a");
        settle(1);
        expect("1 ALONE", "1 submitted", "3 submitted", "4 submitted");

        settle(3);
        expect("2 CONTENDED");
    }

    @Test
    void holders_that_write_each_others_keys_do_not_deadlock() {
        request(1, "a", "a");
        request(2, "b", "b");
        commit(2, "b", "ab");
        commit(1, "a", "ab");
        expect("1 ALONE", "2 ALONE", "1 submitted");

        settle(1);
        expect("2 submitted");
    }

    @Test
    void every_wait_has_a_limit() {
        request(1, "a", "a");
        request(2, "a", "a");
        requests++;
        advance(HOLD);
        expect("1 ALONE", "2 CONTENDED");

        commit(2, "a", "a");
        commit(3, "a", "a");
        request(4, "a", "a");
        advance(DELAY);
        expect("2 submitted", "3 submitted");
        advance(WAIT);
        expect("4 REFUSED");
    }

    @Test
    void a_commit_is_not_delayed_until_it_blocks_the_other_writes_of_its_client() {
        request(1, "a", "a");
        commit(2, "a", "a");
        advance(Reservations.DELAY_STEP_NANOS);
        expect("1 ALONE");

        requests += Reservations.OVERTAKING_MAX + 1;
        advance(Reservations.DELAY_STEP_NANOS);

        expect("2 submitted");
    }

    @Test
    void a_client_that_is_silent_during_its_turn_loses_its_other_turns() {
        IntStream.rangeClosed(1, 3).forEach(id -> request(id, "a", "a"));
        reservations.request(
                4, new FakeClient(), claim("a", "a"), WAIT, HOLD, (answer, key) -> events.add("4 " + answer));

        advance(HOLD);

        expect("1 ALONE", "3 REFUSED", "2 REFUSED", "4 CONTENDED");
    }

    @Test
    void a_read_with_a_limit_delays_those_who_take_from_its_range_but_not_those_who_append() {
        reservations.request(1, client, new Claim(keys("a"), keys("a"), keys("abc")), WAIT, HOLD, (answer, key) -> {});
        commit(2, "b", "b");
        commit(3, "x", "cx");
        commit(4, "b", "y");
        expect("3 submitted", "4 submitted");

        reservations.release(1);
        expect("2 submitted");
    }

    @Test
    void a_closed_connection_ends_its_reservations() {
        FakeClient other = new FakeClient();
        reservations.request(1, other, claim("a", "a"), WAIT, HOLD, (answer, key) -> {});
        request(2, "a", "a");

        reservations.closed(other);

        expect("2 CONTENDED");
    }

    @Test
    void a_former_leader_refuses_all_waiting_reservations_when_the_first_expires() {
        IntStream.rangeClosed(1, 3).forEach(id -> request(id, "a", "a"));
        isLeader = false;

        advance(HOLD);

        expect("1 ALONE", "3 REFUSED", "2 REFUSED");
    }

    @Test
    void a_connection_has_a_limited_number_of_reservations() {
        IntStream.rangeClosed(1, 6).forEach(id -> request(id, "a", "a"));
        expect("1 ALONE", "6 REFUSED");

        reservations.release(5);
        request(7, "b", "b");
        expect("5 REFUSED", "7 ALONE");
    }

    @Test
    void sets_of_ranges_overlap_exactly_if_they_share_a_key() {
        Random random = new Random(1);
        for (int run = 0; run < 2_000; run++) {
            List<KeyInterval> left = intervals(random);
            List<KeyInterval> right = intervals(random);
            boolean share = IntStream.range(1, 40)
                    .mapToObj(key -> new byte[] {(byte) key})
                    .anyMatch(key -> left.stream().anyMatch(range -> range.contains(key))
                            && right.stream().anyMatch(range -> range.contains(key)));

            assertThat(new KeyRanges(left.stream()).overlaps(new KeyRanges(right.stream())))
                    .as("run %d", run)
                    .isEqualTo(share);
        }
    }

    /** Single keys, and ranges that may be empty or have no end. */
    private static List<KeyInterval> intervals(Random random) {
        return Stream.generate(() -> {
                    int start = 2 + random.nextInt(30);
                    int end = random.nextInt(12) == 0 ? 0 : start - 1 + random.nextInt(6);
                    return KeyInterval.of(
                            new byte[] {(byte) start}, random.nextBoolean() ? new byte[0] : new byte[] {(byte) end});
                })
                .limit(random.nextInt(6))
                .toList();
    }

    /** Each letter is a key. */
    private static Claim claim(String reads, String writes) {
        return new Claim(keys(reads), keys(writes));
    }

    private static Stream<KeyInterval> keys(String letters) {
        return letters.chars()
                .mapToObj(key -> KeyInterval.single(Character.toString(key).getBytes(UTF_8)));
    }

    private void request(long id, String reads, String writes) {
        reservations.request(
                id, client, claim(reads, writes), WAIT, HOLD, (answer, key) -> events.add(id + " " + answer));
    }

    private void commit(long id, String reads, String writes) {
        reservations.commit(id, client, () -> claim(reads, writes), DELAY, (settled, key) -> {
            events.add(id + " submitted");
            submitted.put(id, settled);
        });
    }

    private void settle(long id) {
        submitted.remove(id).run();
    }

    private void advance(long nanos) {
        long end = now + nanos;
        while (!timers.isEmpty() && timers.firstKey() / 1_000 <= end) {
            now = timers.firstKey() / 1_000;
            timers.pollFirstEntry().getValue().run();
        }
        now = end;
    }

    private void expect(String... expected) {
        assertThat(events).containsExactly(expected);
        events.clear();
    }
}
