package io.ratiskv.client;

import static io.ratiskv.client.History.Containment.KEPT;
import static io.ratiskv.client.History.Containment.LOST;
import static io.ratiskv.client.History.Containment.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HistoryTest {
    private final History restoredTwice =
            new History("c", List.of(gap("a", 10), gap("b", 2_000)), false, History.Acceptance.ACCEPTED);

    @Test
    void a_write_is_kept_up_to_the_last_revision_of_its_own_history() {
        assertThat(restoredTwice.contains("a", 10)).isEqualTo(KEPT);
        assertThat(restoredTwice.contains("a", 11)).isEqualTo(LOST);
        assertThat(restoredTwice.contains("b", 2_000)).isEqualTo(KEPT);
        assertThat(restoredTwice.contains("b", 2_001)).isEqualTo(LOST);
        assertThat(restoredTwice.contains("c", 9_000)).isEqualTo(KEPT);
    }

    @Test
    void a_write_of_an_unrelated_history_is_lost_whatever_its_revision() {
        assertThat(restoredTwice.contains("x", 5)).isEqualTo(LOST);
        assertThat(new History("c", List.of(), false, History.Acceptance.ACCEPTED).contains("x", 5))
                .isEqualTo(LOST);
    }

    @Test
    void the_answer_is_unknown_if_an_id_is_missing() {
        History fromOldBackup = new History("b", List.of(gap("", 10)), false, History.Acceptance.ACCEPTED);
        List<History.Gap> most =
                IntStream.range(0, 256).mapToObj(i -> gap("h" + i, 100 + i)).toList();

        assertThat(fromOldBackup.contains("", 5)).isEqualTo(UNKNOWN);
        assertThat(fromOldBackup.contains("a", 10)).isEqualTo(UNKNOWN);
        assertThat(fromOldBackup.contains("a", 11)).isEqualTo(LOST);
        assertThat(new History("", List.of(), false, History.Acceptance.ACCEPTED).contains("a", 5))
                .isEqualTo(UNKNOWN);
        assertThat(new History("b", List.of(), true, History.Acceptance.ACCEPTED).contains("a", 5))
                .isEqualTo(UNKNOWN);
        assertThat(new History("b", most, false, History.Acceptance.ACCEPTED).contains("a", 5))
                .isEqualTo(UNKNOWN);
    }

    @Test
    void a_revision_precedes_the_latest_gap_if_the_last_restore_has_kept_it() {
        assertThat(restoredTwice.precedesLatestGap(5)).isTrue();
        assertThat(restoredTwice.precedesLatestGap(2_000)).isTrue();
        assertThat(restoredTwice.precedesLatestGap(9_000)).isFalse();
        assertThat(History.UNKNOWN.precedesLatestGap(5)).isFalse();
    }

    private static History.Gap gap(String historyId, long lastRevision) {
        return new History.Gap(historyId, "shop", lastRevision, Optional.empty(), Optional.empty(), 0);
    }
}
