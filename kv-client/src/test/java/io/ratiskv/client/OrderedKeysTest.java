package io.ratiskv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.StringLength;
import org.junit.jupiter.api.Test;

class OrderedKeysTest {
    @Property
    void keys_sort_by_their_parts_and_return_them(
            @ForAll @Chars({' ', '#', '%', '&', '/', 'é'}) @StringLength(max = 2) String text,
            @ForAll @Chars({' ', '#', '%', '&', '/', 'é'}) @StringLength(max = 2) String otherText,
            @ForAll long number,
            @ForAll long otherNumber) {
        String key = OrderedKeys.of(text, number);
        for (String other : List.of(text, otherText)) {
            int expected = text.equals(other) ? Long.compare(number, otherNumber) : text.compareTo(other);
            int actual = Bytes.of(key).compareTo(Bytes.of(OrderedKeys.of(other, otherNumber)));
            assertThat(Integer.signum(actual)).isEqualTo(Integer.signum(expected));
            assertThat(key.startsWith(OrderedKeys.prefix(other))).isEqualTo(text.equals(other));
        }
        assertThat(OrderedKeys.text(key, 0)).isEqualTo(text);
        assertThat(OrderedKeys.number(key, 1)).isEqualTo(number);
    }

    @Test
    void the_stored_format_is_fixed() {
        assertThat(OrderedKeys.of("New York", 7, 12L, -12, Outcome.APPLIED, LocalDate.EPOCH, Instant.EPOCH))
                .isEqualTo("New%20York#a7#b12#Y87-12#APPLIED#1970-01-01#1970-01-01T00:00:00.000000000Z");
    }

    @Test
    void parts_that_would_not_sort_and_foreign_keys_are_rejected() {
        for (Object part :
                Arrays.<Object>asList(1.5, "a" + Character.MIN_HIGH_SURROGATE, null, Instant.MAX, LocalDate.MIN)) {
            assertThatThrownBy(() -> OrderedKeys.of("a", part)).isInstanceOf(InvalidArgumentException.class);
        }
        for (String key : List.of("a", "a#", "a#12")) {
            assertThatThrownBy(() -> OrderedKeys.number(key, 1)).isInstanceOf(InvalidArgumentException.class);
        }
        assertThatThrownBy(() -> OrderedKeys.text("5%", 0)).isInstanceOf(InvalidArgumentException.class);
    }
}
