package io.ratiskv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Test;

class CodecTest {
    @Test
    void a_codec_built_from_two_functions_encodes_and_decodes() {
        Codec<Integer> text = Codec.of(
                number -> number.toString().getBytes(UTF_8), bytes -> Integer.valueOf(new String(bytes, UTF_8)));

        assertThat(text.encode(12)).containsExactly('1', '2');
        assertThat(text.decode(text.encode(12))).isEqualTo(12);
    }

    @Test
    void checked_codec_exceptions_are_wrapped_and_unchecked_exceptions_propagate() {
        IOException broken = new IOException("no such field");
        UncheckedIOException unchecked = new UncheckedIOException(broken);
        Codec<String> fails = Codec.of(
                value -> {
                    throw broken;
                },
                bytes -> {
                    throw unchecked;
                });

        assertThatThrownBy(() -> fails.encode("a"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("no such field")
                .hasCause(broken);
        assertThatThrownBy(() -> fails.decode(new byte[0])).isSameAs(unchecked);
    }
}
