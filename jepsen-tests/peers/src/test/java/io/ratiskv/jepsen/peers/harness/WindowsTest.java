package io.ratiskv.jepsen.peers.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WindowsTest {
    private static Sample window(double others, double stolen) {
        return Sample.EMPTY.with(Metric.OTHER_CPU, others).with(Metric.STOLEN_CPU, stolen);
    }

    private static Sample chosenFrom(Sample... attempts) throws Exception {
        Iterator<Sample> next = List.of(attempts).iterator();
        return Windows.undisturbed(next::next);
    }

    @Test
    void a_window_is_repeated_if_other_programs_or_the_hypervisor_exceed_their_limit() throws Exception {
        assertThat(chosenFrom(window(11, 0), window(0, 21), window(10, 20), window(0, 0)))
                .isEqualTo(window(10, 20));
        assertThat(chosenFrom(window(10, 20), window(0, 0))).isEqualTo(window(10, 20));
    }

    @Test
    void the_third_attempt_is_reported_even_if_it_is_disturbed() throws Exception {
        assertThat(chosenFrom(window(30, 0), window(40, 0), window(50, 0), window(0, 0)))
                .isEqualTo(window(50, 0));
    }

    @Test
    void a_repetition_never_hides_an_error() throws Exception {
        Sample failed = window(50, 0).withError(Optional.of("3 operations failed"));

        assertThat(chosenFrom(failed, window(0, 0))).isEqualTo(failed);
    }
}
