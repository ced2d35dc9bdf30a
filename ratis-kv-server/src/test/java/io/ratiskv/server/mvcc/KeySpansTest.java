package io.ratiskv.server.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeySpansTest {
    private final KeySpans keys = new KeySpans();

    @Test
    void many_keys_take_bounded_memory_and_a_prefix_between_them_stays_out() {
        List<byte[]> added = new Random(1)
                .ints(5L * KeySpans.SPANS_MAX)
                .mapToObj(n -> bytes((n % 2 == 0 ? "a/" : "z/") + n))
                .toList();
        added.forEach(key -> keys.add(key, key));

        assertThat(keys.spans()).isLessThanOrEqualTo(KeySpans.SPANS_MAX);
        assertThat(added).allMatch(key -> keys.intersects(key, key));
        assertThat(keys.intersects(bytes("m/"), bytes("m0"))).isFalse();
    }

    @Test
    void long_keys_and_ranges_without_an_end_are_found() {
        byte[] longKey = bytes("c".repeat(1_000));
        keys.add(longKey, longKey);
        keys.add(bytes("y"), bytes("y"));
        keys.add(bytes("x"), null);

        assertThat(keys.intersects(longKey, bytes("d"))).isTrue();
        assertThat(keys.intersects(bytes("d"), bytes("w"))).isFalse();
        assertThat(keys.intersects(bytes("z"), null)).isTrue();
        assertThat(keys.spans()).isEqualTo(2);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
