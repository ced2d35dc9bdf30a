package io.ratiskv.server.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoutingKeyTest {
    @ParameterizedTest
    @CsvSource({
        "order.*, order.paid, true",
        "order.*, order, false",
        "order.*, order.eu.paid, false",
        "order.#, order, true",
        "order.#, order.eu.paid, true",
        "order.#, orders.paid, false",
        "'#', '', true",
        "*, '', false",
        "a.*.b, a..b, true",
        "order, Order, false",
        "order.paid, order.*, false",
    })
    void a_star_matches_one_word_and_a_hash_any_number(String pattern, String key, boolean expected) {
        assertThat(matches(pattern, key)).isEqualTo(expected);
    }

    @Test
    void every_short_pattern_matches_the_same_keys_as_a_regular_expression() {
        List<String> keys = joined(List.of("a", "b", ""));
        for (String pattern : joined(List.of("a", "b", "*", "#"))) {
            assertThat(keys.stream().filter(key -> matches(pattern, key)).toList())
                    .as(pattern)
                    .isEqualTo(keys.stream()
                            .filter(key -> PlainQueues.matches(pattern, key))
                            .toList());
        }
    }

    /** A matcher that backtracks would not finish. */
    @Test
    void a_pattern_of_many_hashes_is_matched_against_the_longest_key_without_backtracking() {
        String key = "a.".repeat(127) + "a";

        assertThat(matches("#.a.".repeat(15) + "#.b", key)).isFalse();
        assertThat(matches("#.a.".repeat(15) + "#.a", key)).isTrue();
    }

    private static boolean matches(String pattern, String key) {
        TopicBindings bindings = new TopicBindings();
        bindings.put("queue", pattern, BindingOwner.UNKNOWN);
        return !bindings.matching(key).isEmpty();
    }

    /** Every sequence of one to four of these words. */
    private static List<String> joined(List<String> words) {
        List<String> all = new ArrayList<>(words);
        List<String> longest = words;
        for (int length = 2; length <= 4; length++) {
            longest = longest.stream()
                    .flatMap(head -> words.stream().map(word -> head + "." + word))
                    .toList();
            all.addAll(longest);
        }
        return all;
    }
}
