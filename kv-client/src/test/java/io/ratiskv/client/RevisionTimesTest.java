package io.ratiskv.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.RevisionTimes.Boundary;
import io.ratiskv.client.RevisionTimes.Span;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RevisionTimesTest {
    @Test
    void the_boundary_is_exact_between_spans_and_an_interval_within_a_span() {
        RevisionTimes times = times(9, span(2, 5, 10, 11), span(6, 9, 50, 51));

        assertThat(times.boundary(at(5))).isEqualTo(new Boundary(2, 2));
        assertThat(times.boundary(at(11))).isEqualTo(new Boundary(2, 6));
        assertThat(times.boundary(at(30))).isEqualTo(new Boundary(6, 6));
        assertThat(times.boundary(at(50))).isEqualTo(new Boundary(6, 6));
        assertThat(times.boundary(at(60))).isEqualTo(new Boundary(10, 10));
    }

    @Test
    void a_backward_clock_step_widens_the_boundary_to_cover_both_occurrences_of_the_time() {
        RevisionTimes times = times(9, span(2, 3, 10, 10), span(4, 5, 40, 40), span(6, 7, 20, 20), span(8, 9, 50, 50));

        assertThat(times.boundary(at(30))).isEqualTo(new Boundary(4, 8));
    }

    @Test
    void revisions_without_a_timestamp_widen_the_boundary_to_the_neighbouring_spans() {
        RevisionTimes times = times(12, span(4, 5, 10, 10), span(8, 9, 50, 50));

        assertThat(times.boundary(at(5))).isEqualTo(new Boundary(2, 4));
        assertThat(times.boundary(at(30))).isEqualTo(new Boundary(6, 8));
        assertThat(times.boundary(at(60))).isEqualTo(new Boundary(10, 13));
        assertThat(times.spanOf(6)).isEmpty();
    }

    private static RevisionTimes times(long revision, Span... spans) {
        return new RevisionTimes(revision, 0, at(100), List.of(spans));
    }

    private static Span span(long first, long last, long earliest, long latest) {
        return new Span(first, last, at(earliest), at(latest));
    }

    private static Instant at(long seconds) {
        return Instant.ofEpochSecond(seconds);
    }
}
