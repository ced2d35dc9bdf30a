package io.ratiskv.client.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyValue;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Responses that overtake each other must not move a key back in time. */
class CacheContentsTest {
    private static final Bytes KEY = Bytes.of("k");

    private final CacheContents contents = new CacheContents(10, 1_000);

    private static KeyValue state(long revision) {
        return new KeyValue(KEY, Bytes.of("at " + revision), 1, revision, 1, 0);
    }

    private static Entry answer(long revision) {
        return new Entry(state(revision), revision, 0);
    }

    @Test
    void a_late_load_never_returns_an_older_state_than_a_concurrent_load() {
        contents.asks(KEY);
        contents.asks(KEY);
        assertThat(contents.loaded(KEY, answer(6))).isEqualTo(answer(6));
        contents.answered(KEY);
        assertThat(contents.loaded(KEY, answer(5))).isEqualTo(answer(6));
        contents.answered(KEY);
    }

    @Test
    void a_late_load_returns_no_older_state_than_a_concurrent_load_even_after_a_reset() {
        contents.delivered(1, List.of());
        contents.asks(KEY);
        contents.asks(KEY);
        contents.loaded(KEY, answer(6));
        contents.answered(KEY);
        contents.reset(7, true);
        assertThat(contents.find(KEY)).isNull();
        assertThat(contents.loaded(KEY, answer(5))).isEqualTo(answer(6));
        contents.answered(KEY);
        assertThat(contents.find(KEY)).as("older than the reset").isNull();
    }

    @Test
    void a_late_load_returns_no_older_state_than_the_watch_delivered_even_after_a_reset() {
        contents.delivered(1, List.of());
        contents.asks(KEY);
        contents.loaded(KEY, answer(3));
        contents.answered(KEY);
        contents.asks(KEY);
        contents.delivered(6, List.of(new Event(Event.Type.PUT, state(6), Optional.empty())));
        assertThat(contents.find(KEY)).isEqualTo(answer(6));
        contents.reset(7, true);
        assertThat(contents.loaded(KEY, answer(5))).isEqualTo(answer(6));
        contents.answered(KEY);
    }

    @Test
    void the_last_returned_state_is_discarded_when_no_request_is_in_flight() {
        contents.asks(KEY);
        contents.loaded(KEY, answer(6));
        contents.answered(KEY);
        contents.asks(KEY);
        // A real store never returns this, because reads ask for at least the revision shown. It proves that the record
        // is gone.
        assertThat(contents.loaded(KEY, answer(5))).isEqualTo(answer(5));
        contents.answered(KEY);
    }
}
