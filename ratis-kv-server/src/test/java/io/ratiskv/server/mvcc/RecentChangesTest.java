package io.ratiskv.server.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Which keys changed last, and where in history. */
class RecentChangesTest {
    private static final KeyInterval A = KeyInterval.single(bytes("a"));

    private final RecentChanges recent = new RecentChanges(0);

    @Test
    void a_slice_lists_matching_positions_from_within_a_revision_up_to_the_requested_revision() {
        change(1, "a", "b", "a");
        change(2, "b");
        change(3, "b", "a");
        change(4, "a");

        assertThat(slice(new HistoryPosition(1, 1), 3, 100))
                .isEqualTo(new RecentSlice(
                        List.of(new HistoryPosition(1, 2), new HistoryPosition(3, 1)), HistoryPosition.after(3)));
    }

    @Test
    void a_slice_ends_with_a_whole_revision() {
        change(1, "b", "b", "a");
        change(2, "a");

        assertThat(slice(HistoryPosition.after(0), 2, 1))
                .isEqualTo(new RecentSlice(List.of(new HistoryPosition(1, 2)), HistoryPosition.after(1)));
    }

    @Test
    void the_oldest_changes_are_evicted_first_and_a_partly_evicted_revision_is_not_served() {
        change(1, "a");
        for (int i = 2; i < RecentChanges.CHANGES_MAX; i++) {
            change(i, "b");
        }
        assertThat(recent.since()).isZero();
        change(RecentChanges.CHANGES_MAX, "a", "a");

        assertThat(recent.since()).isEqualTo(1);
        assertThat(recent.slice(A, HistoryPosition.after(0), 10, 10)).isNull();
        assertThat(slice(HistoryPosition.after(1), RecentChanges.CHANGES_MAX, RecentChanges.CHANGES_MAX)
                        .wanted())
                .hasSize(2);
    }

    @Test
    void long_keys_are_bounded_in_bytes() {
        String key = "k".repeat(16 * 1024);
        for (int i = 1; i <= 300; i++) {
            change(i, key);
        }

        assertThat(recent.since()).isEqualTo(300 - RecentChanges.KEY_BYTES_MAX / key.length());
    }

    private RecentSlice slice(HistoryPosition from, long upTo, int looksMax) {
        return Objects.requireNonNull(recent.slice(A, from, upTo, looksMax));
    }

    private void change(long revision, String... keys) {
        ChangedKeys changed = new ChangedKeys();
        for (String key : keys) {
            changed.add(revision, bytes(key), ChangedKeys.Effect.UPDATE, key.length());
        }
        recent.add(changed);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
