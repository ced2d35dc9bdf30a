package io.ratiskv.gateway.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The budget is 16 MiB. */
class ReservationTest {
    private static final int MEBIBYTE = 1 << 20;

    private final FakeCalls calls = new FakeCalls();
    private int attempts;

    @Test
    void a_burst_of_large_reads_waits_in_order_without_memory_while_reads_within_a_share_are_served() {
        List<Call> pods = Stream.generate(() -> calls.of("ann")).limit(5).toList();
        List<CompletableFuture<String>> reads =
                pods.stream().map(pod -> read(pod, 5 * MEBIBYTE, 5 * MEBIBYTE)).toList();

        for (int i = 0; i < pods.size(); i++) {
            assertThat(reads.get(i)).isCompleted();
            assertThat(reads.stream().filter(CompletableFuture::isDone)).hasSize(i + 1);
            assertThat(calls.budget.used()).isEqualTo(10 * MEBIBYTE);
            Call small = calls.of("ann");
            assertThat(read(small, 100_000)).isCompleted();
            end(small);
            end(pods.get(i));
        }
        assertThat(calls.budget.used()).isZero();
        assertThat(attempts).as("a second one for each read that waited").isEqualTo(10 + 4);
    }

    @Test
    void a_read_that_outgrows_its_memory_releases_it_and_later_keeps_only_what_it_needs() {
        Call other = calls.of("bob");
        read(other, 11 * MEBIBYTE);

        CompletableFuture<String> read = read(calls.of("ann"), 2 * MEBIBYTE, 2 * MEBIBYTE, MEBIBYTE);
        assertThat(calls.budget.used()).isEqualTo(11 * MEBIBYTE);

        end(other);
        assertThat(read).isCompleted();
        assertThat(calls.budget.used()).isEqualTo(5 * MEBIBYTE);
    }

    @Test
    void a_connection_that_does_not_read_gets_no_more_while_another_waits() {
        List<Call> slow = Stream.generate(() -> calls.of("", "slow")).limit(10).toList();
        slow.forEach(call -> read(call, 4 * MEBIBYTE));
        CompletableFuture<String> other = read(calls.of("", "other"), 6 * MEBIBYTE);

        assertThat(read(calls.of("", "slow"), MEBIBYTE)).isNotDone();
        end(slow.get(0));

        assertThat(other).isCompleted();
    }

    @Test
    void a_read_of_a_large_value_uses_free_memory_while_a_far_larger_one_waits_for_slow_readers() {
        read(calls.of("", "slow"), 10 * MEBIBYTE);
        CompletableFuture<String> waiting = read(calls.of("", "third"), 8 * MEBIBYTE);

        assertThat(read(calls.of("", "other"), MEBIBYTE)).isCompleted();
        assertThat(waiting).isNotDone();
    }

    @Test
    void a_read_that_cannot_fit_beside_the_memory_of_other_calls_blocks_nobody_and_leaves_with_its_caller() {
        Call stream = calls.of("eve");
        stream.reserve(6 * MEBIBYTE);
        Call gone = calls.of("ann");
        CompletableFuture<String> left = read(gone, 10 * MEBIBYTE);
        CompletableFuture<String> patient = read(calls.of("ann"), 10 * MEBIBYTE);

        assertThat(read(calls.of("bob"), 2 * MEBIBYTE)).isCompleted();

        end(gone);
        assertThat(left).isCompletedExceptionally();
        end(stream);
        assertThat(patient).isCompleted();
    }

    @Test
    void an_ordinary_read_is_served_while_large_responses_hold_all_their_memory() {
        calls.of("eve").reserve(calls.budget.largeLimit() - 50_000);

        assertThat(read(calls.of("bob"), 100_000)).isCompleted();
    }

    @Test
    void what_can_be_read_again_is_dropped_for_a_read_and_not_buffered_while_memory_is_short() {
        Call watch = calls.of("eve");
        assertThat(watch.offerToDrop(() -> watch.release(6 * MEBIBYTE))).isTrue();
        watch.reserve(6 * MEBIBYTE);

        assertThat(read(calls.of("ann"), 10 * MEBIBYTE)).isCompleted();

        assertThat(calls.budget.used()).isEqualTo(10 * MEBIBYTE);
        assertThat(watch.offerToDrop(() -> {})).isFalse();
    }

    @Test
    void the_unread_streams_of_one_connection_leave_half_of_the_memory_to_others() {
        for (int i = 0; i < 100; i++) {
            Call stream = calls.of("", "stalled");
            stream.admitLongLived();
            stream.tryReserveForStream(MEBIBYTE);
        }

        assertThat(calls.budget.used()).isEqualTo(9 * MEBIBYTE);
        assertThat(calls.of("", "other").tryReserveForStream(2 * MEBIBYTE)).isTrue();
    }

    @Test
    void a_read_whose_caller_has_gone_makes_nobody_drop_anything() {
        AtomicBoolean dropped = new AtomicBoolean();
        calls.of("eve").offerToDrop(() -> dropped.set(true));
        Call gone = calls.of("ann");
        end(gone);

        assertThat(read(gone, MEBIBYTE, MEBIBYTE)).isCompletedExceptionally();

        assertThat(dropped).isFalse();
    }

    @Test
    void a_read_of_small_parts_does_not_wait_for_half_of_the_memory() {
        read(calls.of("eve"), 10 * MEBIBYTE);
        Call other = calls.of("bob");
        read(other, 4 * MEBIBYTE);
        CompletableFuture<String> txn = read(calls.of("ann"), 100_000, 100_000, 100_000);
        assertThat(txn).isNotDone();

        end(other);

        assertThat(txn).isCompleted();
    }

    private void end(Call call) {
        calls.disconnect(call);
        calls.runTasks();
    }

    private CompletableFuture<String> read(Call call, int... pages) {
        CompletableFuture<String> read = Reservation.run(call, memory -> {
            attempts++;
            return CompletableFuture.completedFuture("result").thenApply(result -> {
                for (int i = 0; i < pages.length; i++) {
                    memory.add(pages[i], i == pages.length - 1);
                }
                return result;
            });
        });
        calls.runTasks();
        return read;
    }
}
