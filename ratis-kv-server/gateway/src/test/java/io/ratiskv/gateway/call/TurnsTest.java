package io.ratiskv.gateway.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.AsyncKvClient;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** All callers are one user. Keys that start with "heavy" are many, and have large values. */
class TurnsTest {
    private static final Range HEAVY = Range.prefix("heavy");
    private static final Range LIGHT = Range.prefix("light");

    /** The heavy requests that the member has got since it became busy. It responds to none of them. */
    private final List<Range> unanswered = new ArrayList<>();

    private final FakeCalls calls = new FakeCalls(FakeCalls.returning(
            KvClient.class,
            Map.of(
                    "async",
                    FakeCalls.fake(
                            AsyncKvClient.class,
                            (_, _, arguments) -> arguments[0] instanceof List<?> ranges
                                    ? serve((Range) ranges.getFirst()).thenApply(List::of)
                                    : serve((Range) arguments[0])))));
    private boolean busy;
    private final List<CompletableFuture<RangeResult>> responses = new ArrayList<>();

    @Test
    void light_reads_wait_for_no_scan_page_or_value_of_other_connections() {
        Turns.page(calls.of(""), HEAVY).join();
        Turns.range(calls.of(""), Range.key("heavy")).join();
        busy = true;

        Stream.of(HEAVY.modifiedBetween(1, 2), HEAVY.withCountOnly(), HEAVY, Range.key("heavy"))
                .forEach(range -> IntStream.range(0, 20)
                        .forEach(connection -> assertThat(Turns.range(calls.of("", connection), range))
                                .isNotDone()));

        assertThat(unanswered).as("4 scans, 3 pages and 4 MiB of values").hasSize(4 + 3 + 4);
        assertThat(Stream.of(Range.key("light"), LIGHT, LIGHT.withCountOnly(), LIGHT.modifiedBetween(1, 2)))
                .allSatisfy(
                        range -> assertThat(Turns.range(calls.of(""), range)).isCompleted());
    }

    @Test
    void a_read_of_a_few_keys_waits_for_no_page_of_its_connection_unless_its_values_are_large() {
        List<Range> large = List.of(Range.key("heavy"), Range.key("light"));
        List<Range> small = List.of(Range.key("light"), Range.key("light too"));
        Turns.batch(calls.of(""), large).join();
        Turns.batch(calls.of(""), small).join();
        busy = true;
        IntStream.range(0, 20).forEach(_ -> Turns.page(calls.of(""), HEAVY));
        assertThat(unanswered).as("all pages").hasSize(8);

        assertThat(Turns.batch(calls.of(""), small)).isCompleted();
        assertThat(Turns.batch(calls.of(""), Collections.nCopies(9, Range.key("light"))))
                .isNotDone();
        IntStream.range(0, 20).forEach(_ -> Turns.batch(calls.of(""), large));
        assertThat(unanswered).as("the pages and 4 MiB of values").hasSize(8 + 4);
    }

    @Test
    void a_new_request_is_estimated_by_the_last_one_of_its_connection_and_a_known_one_by_itself() {
        Turns.range(calls.of("", "shared"), Range.key("light")).join();
        Turns.range(calls.of("", "shared"), Range.key("heavy")).join();
        busy = true;

        IntStream.range(0, 20)
                .forEach(i -> assertThat(Turns.range(calls.of("", "shared"), Range.key("heavy" + i)))
                        .isNotDone());

        assertThat(unanswered).hasSize(4);
        assertThat(Turns.range(calls.of("", "shared"), Range.key("light"))).isCompleted();
    }

    @Test
    void a_new_key_does_not_wait_for_the_known_large_values_of_its_connection() {
        Turns.range(calls.of("", "shared"), Range.key("heavy")).join();
        busy = true;
        IntStream.range(0, 20)
                .forEach(i -> assertThat(Turns.range(calls.of("", "shared"), Range.key("heavy")))
                        .isNotDone());

        assertThat(Turns.range(calls.of("", "shared"), Range.key("light"))).isCompleted();
    }

    @Test
    void only_some_first_reads_of_new_connections_are_sent_at_once() {
        busy = true;

        IntStream.range(0, 100)
                .forEach(connection -> assertThat(Turns.range(calls.of("", connection), Range.key("heavy")))
                        .isNotDone());

        assertThat(unanswered).hasSize(32);
    }

    @Test
    void values_that_are_unexpectedly_large_are_dropped_and_read_again_in_turn_if_many_arrive_at_once() {
        Range heavy = Range.key("heavy");
        RangeResult large = result(heavy, 1_000_000, false);
        IntStream.range(0, 20)
                .forEach(i -> Turns.range(calls.of("", i), Range.key("light")).join());
        busy = true;
        List<CompletableFuture<RangeResult>> reads = IntStream.range(0, 20)
                .mapToObj(i -> Turns.range(calls.of("", i), heavy))
                .toList();
        assertThat(responses).hasSize(20);

        CompletableFuture.runAsync(() -> responses.forEach(response -> response.complete(large)))
                .join();
        calls.runTasks();

        assertThat(reads).filteredOn(CompletableFuture::isDone).hasSize(4);
        assertThat(responses).hasSize(20 + 4);
        for (int i = 20; i < 20 + 16; i++) {
            responses.get(i).complete(large);
            calls.runTasks();
        }
        assertThat(reads).allSatisfy(read -> assertThat(read).isCompletedWithValue(large));
    }

    @Test
    void a_small_write_overtakes_large_ones_and_a_larger_one_those_of_another_connection() {
        List<String> started = new ArrayList<>();
        CompletableFuture<String> first = new CompletableFuture<>();
        record Write(String name, String connection, int bytes, int operations) {}
        Stream.concat(
                        Stream.of("a", "b", "c", "d", "bytes").map(name -> new Write(name, "import", 1 << 20, 1)),
                        Stream.of(
                                new Write("operations", "import", 20_000, 1_000),
                                new Write("medium", "other", 50_000, 1),
                                new Write("small", "import", 100, 1)))
                .forEach(write -> {
                    Call call = calls.of("", write.connection);
                    call.completed(write.bytes);
                    assertThat(Turns.write(call, write.operations, () -> {
                                started.add(write.name);
                                return started.size() == 1 ? first : new CompletableFuture<>();
                            }))
                            .isNotDone();
                });

        first.complete("");
        calls.runTasks();

        assertThat(started).containsExactly("a", "b", "c", "d", "small", "medium");
    }

    @Test
    void the_large_responses_of_a_connection_are_written_one_at_a_time_and_delay_no_other() {
        List<Call> large =
                Stream.generate(() -> calls.of("", "shared")).limit(4).toList();
        List<CompletableFuture<Void>> turns =
                large.stream().map(call -> Turns.respond(call, 100_000)).toList();
        assertThat(Turns.respond(calls.of("", "shared"), 100)).isCompleted();
        assertThat(Turns.respond(calls.of("", "other"), 100_000)).isCompleted();

        calls.disconnect(large.get(1));
        calls.runTasks();
        assertThat(turns).map(CompletableFuture::isDone).containsExactly(true, false, false, false);

        calls.disconnect(large.get(0));
        calls.runTasks();
        assertThat(turns).map(CompletableFuture::isDone).containsExactly(true, false, true, false);
    }

    @Test
    void small_writes_take_turns_and_reserve_memory_once_their_result_has_been_large() {
        List<CompletableFuture<Long>> started = new ArrayList<>();
        Supplier<CompletableFuture<Long>> write = () -> {
            started.add(started.isEmpty() ? CompletableFuture.completedFuture(1L << 20) : new CompletableFuture<>());
            return started.get(started.size() - 1);
        };

        List<CompletableFuture<Long>> results = Stream.generate(
                        () -> Turns.write(calls.of(""), 1, "txn", size -> size, write))
                .limit(20)
                .toList();

        assertThat(results.get(0)).isCompleted();
        assertThat(started).hasSize(1 + 4);
        assertThat(calls.budget.used()).isEqualTo(calls.budget.largeLimit());
    }

    private CompletableFuture<RangeResult> serve(Range range) {
        boolean isHeavy = range.keys().start().startsWith(Bytes.of("heavy"));
        boolean hasValues = isHeavy && !range.keysOnly();
        if (busy && hasValues) {
            unanswered.add(range);
            responses.add(new CompletableFuture<>());
            return responses.get(responses.size() - 1);
        }
        return CompletableFuture.completedFuture(result(range, hasValues ? 1_000_000 : 0, isHeavy));
    }

    private static RangeResult result(Range range, int valueBytes, boolean more) {
        KeyValue entry = new KeyValue(range.keys().start(), Bytes.of(new byte[valueBytes]), 2, 2, 1, 0);
        return new RangeResult(2, List.of(entry), more, Optional.empty(), OptionalLong.empty(), Duration.ZERO);
    }
}
