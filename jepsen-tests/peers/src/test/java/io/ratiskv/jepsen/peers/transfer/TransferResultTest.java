package io.ratiskv.jepsen.peers.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class TransferResultTest {
    private static final long MILLI = 1_000_000;

    @Test
    void a_result_has_rate_and_quantiles_and_can_be_parsed_from_its_line() {
        long[] times = LongStream.rangeClosed(1, 100).map(i -> i * MILLI).toArray();

        TransferResult row = TransferResult.of(16, times, 2_000 * MILLI, 0, "");

        assertThat(row).isEqualTo(new TransferResult(16, 50, 51, 100, 0, ""));
        assertThat(TransferResult.parse(row.toString())).contains(row);
        assertThat(row.error()).isEmpty();
    }

    @Test
    void the_first_error_reaches_the_report_on_one_line() {
        TransferResult row = TransferResult.of(16, new long[] {MILLI}, MILLI, 3, "rolled back:\ndeadlock found");

        assertThat(TransferResult.parse(row.toString()).flatMap(TransferResult::error))
                .contains("3 transfers failed; first error: rolled back: deadlock found");
    }

    @Test
    void other_lines_are_not_results() {
        assertThat(TransferResult.parse("ready")).isEmpty();
        assertThat(TransferResult.parse("21:44:30 WARN row 1 2 3")).isEmpty();
    }
}
