package io.ratiskv.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** The log holds entries 100 to 1,200 of ten bytes each, and the newest snapshot ends at entry 1,000. */
class AbsentVotersTest {
    private static final long WANTED = 950;
    private static final long LARGE_STORE = 1_000_000;

    private final AbsentVoters absent = retaining(10_000);

    @Test
    void the_log_is_retained_from_the_last_entry_of_the_voter_that_lags_most() {
        assertThat(absent.droppable(WANTED, at(LARGE_STORE, 700, 400))).isEqualTo(399);
        assertThat(absent.droppable(WANTED, at(LARGE_STORE, 1_200, 1_190))).isEqualTo(WANTED);
    }

    @Test
    void nothing_is_retained_for_a_voter_that_already_needs_a_snapshot() {
        assertThat(absent.droppable(WANTED, at(LARGE_STORE, 700, 99))).isEqualTo(699);
    }

    @Test
    void the_whole_log_is_retained_for_a_voter_that_has_not_reported_its_position() {
        assertThat(absent.droppable(WANTED, at(LARGE_STORE, 700, AbsentVoters.UNKNOWN)))
                .isEqualTo(99);
    }

    @Test
    void at_most_half_the_size_of_the_store_is_retained() {
        assertThat(absent.droppable(WANTED, at(10_000, 501, 500))).isEqualTo(500);
    }

    @Test
    void at_most_the_entries_that_fit_into_the_heap_are_retained() {
        assertThat(retaining(300).droppable(WANTED, at(LARGE_STORE, 700, 699))).isEqualTo(699);
        assertThat(retaining(0).droppable(WANTED, at(LARGE_STORE, 700, 699))).isEqualTo(WANTED);
    }

    @Test
    void the_retained_log_is_limited_in_bytes_even_for_a_very_large_store() {
        AbsentVoters large = new AbsentVoters(1_000, from -> (1_201 - from) << 23);
        assertThat(large.droppable(WANTED, at(1L << 40, 700, 400))).isEqualTo(699);
    }

    @Test
    void nothing_is_retained_while_disk_space_is_low() {
        absent.diskIsShort(true);
        assertThat(absent.droppable(WANTED, at(LARGE_STORE, 700, 400))).isEqualTo(WANTED);
    }

    private static AbsentVoters retaining(long entriesMax) {
        return new AbsentVoters(entriesMax, from -> (1_201 - from) * 10);
    }

    private static AbsentVoters.Position at(long storeBytes, long n2, long n3) {
        return new AbsentVoters.Position(100, 1_000, storeBytes, Map.of("n2", n2, "n3", n3));
    }
}
