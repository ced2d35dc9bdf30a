package io.ratiskv.cli.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.cli.bench.load.Workload.Closed;
import io.ratiskv.cli.bench.load.Workload.Open;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WorkloadTest {
    @Test
    void random_arrivals_keep_the_rate_and_have_exponential_intervals() {
        Workload workload = Workload.parse("put:1000/s:random");
        OpenLoop loop = new OpenLoop(null, (Open) workload.offer(), 1, 7);
        long[] intervals = LongStream.rangeClosed(1, 10_000)
                .map(number -> loop.dueAt(number, 0))
                .sorted()
                .toArray();

        assertThat(workload.typed()).isEqualTo("put:1000/s:random");
        assertThat(LongStream.of(intervals).sum() / 1e9).isBetween(9.5, 10.5);
        assertThat(intervals[5_000] / 1e6).as("the median, ln 2 times the mean").isBetween(0.65, 0.74);
    }

    @Test
    void a_workload_list_parses_closed_loops_open_loops_and_bare_names() {
        assertThat(Workload.parseAll("put@1, local-get:5000/s,cas"))
                .isEqualTo(List.of(
                        new Workload(Kind.PUT, new Closed(1)),
                        new Workload(Kind.LOCAL_GET, new Open(5_000)),
                        new Workload(Kind.CAS, new Closed(64))));
    }

    @Test
    void a_workload_round_trips_through_its_text_form() {
        for (Kind kind : Kind.values()) {
            assertThat(Workload.parse(kind.typed() + "@7").typed()).isEqualTo(kind.typed() + "@7");
            assertThat(Workload.parse(kind.typed() + ":7/s").typed()).isEqualTo(kind.typed() + ":7/s");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "puts@64     | unknown workload 'puts'; expected one of put, get, local-get",
                "put@        | the concurrency after '@' must be a number, is ''",
                "put@0       | the concurrency after '@' must be 1 to 1000000, is 0",
                "put@1e3     | the concurrency after '@' must be a number, is '1e3'",
                "put:500     | a rate must end in '/s', as in :500/s; for operations in flight, write @500",
                "put:fast/s  | the rate after ':' must be a number, is 'fast'",
                "put:0/s     | the rate after ':' must be 1 to 1000000, is 0",
                "put@1:2/s   | is not NAME, NAME@OUTSTANDING or NAME:RATE/s, such as put@64 or put:5000/s",
                "put@1,,get  | unknown workload ''",
            })
    void an_invalid_workload_is_rejected_with_the_reason(String typed, String message) {
        assertThatThrownBy(() -> Workload.parseAll(typed))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }
}
