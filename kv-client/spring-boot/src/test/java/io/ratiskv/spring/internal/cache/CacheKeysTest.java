package io.ratiskv.spring.internal.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ratiskv.client.Bytes;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.cache.interceptor.SimpleKey;

class CacheKeysTest {
    private final CacheLayout layout = new CacheLayout("cache/", "names");

    private record Login(String tenant, String name) {
        @Override
        public String toString() {
            return name;
        }
    }

    /** Resembles the multimaps of common libraries, which serialize their content themselves. */
    private static final class Filter {
        private final transient List<String> terms;

        Filter(String term) {
            terms = List.of(term);
        }

        @Override
        public String toString() {
            return terms.toString();
        }
    }

    private static final class Page extends ArrayList<String> {
        private static final long serialVersionUID = 1;

        @SuppressWarnings("UnusedVariable") // The digest reads it.
        private final long total;

        Page(long total) {
            this.total = total;
        }
    }

    private Bytes entryOf(Object key) {
        return layout.keyOf(key).entry();
    }

    @Test
    void keys_that_are_not_equal_have_different_entries() {
        Stream<Object> keys = Stream.of(
                7,
                7L,
                "7",
                '7',
                new BigDecimal("7"),
                new BigDecimal("7.0"),
                "\ud800",
                "\ud801",
                "?",
                List.of("a, b"),
                List.of("a", "b"),
                List.of("b", "a"),
                Set.of("a", "b"),
                List.of(List.of("a"), "b"),
                Map.of("a", "b"),
                Map.of("b", "a"),
                Arrays.asList(null, 1),
                List.of("null", 1),
                Optional.empty(),
                Optional.of("7"),
                new byte[] {7},
                new int[] {7},
                new SimpleKey("a, b", "c"),
                new SimpleKey("a", "b, c"),
                SimpleKey.EMPTY,
                new Login("one", "ann"),
                new Login("two", "ann"),
                Locale.GERMAN,
                Locale.GERMANY,
                Instant.ofEpochSecond(7),
                Instant.ofEpochSecond(7, 1));

        assertThat(keys.map(this::entryOf)).doesNotHaveDuplicates();
    }

    @Test
    void equal_keys_have_one_entry_whatever_their_implementation_and_order() {
        assertThat(entryOf(new LinkedHashSet<>(List.of("a", "b"))))
                .isEqualTo(entryOf(new LinkedHashSet<>(List.of("b", "a"))));
        assertThat(entryOf(Map.of("a", 1, "b", 2)))
                .isEqualTo(entryOf(new TreeMap<>(Map.of("a", 1, "b", 2)).descendingMap()));
        assertThat(entryOf(List.of(1))).isEqualTo(entryOf(new ArrayList<>(List.of(1))));
        assertThat(entryOf(new SimpleKey(new int[] {1}, "a"))).isEqualTo(entryOf(new SimpleKey(new int[] {1}, "a")));
    }

    /** Instances with different digests do not see each other's evictions. */
    @Test
    void the_digest_is_the_same_on_every_jdk_and_in_every_release() {
        assertThat(entryOf(new SimpleKey("a", 7L)))
                .hasToString("cache/names/\\xfftucdL34paY7WbK19VWo6TzYaU16epII3S9YpnL7P2bs");
    }

    @Test
    void a_key_with_identity_equality_or_a_cycle_is_rejected() {
        List<Object> cycle = new ArrayList<>();
        cycle.add(cycle);

        assertThatIllegalArgumentException().isThrownBy(() -> entryOf(List.of(new Object())));
        assertThatIllegalArgumentException().isThrownBy(() -> entryOf(cycle));
    }

    @Test
    void a_key_with_a_transient_field_is_rejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> entryOf(new Filter("a")))
                .withMessageContaining("transient field terms");
    }

    @Test
    void the_fields_of_a_subclass_of_a_collection_are_part_of_a_key() {
        assertThat(entryOf(new Page(1))).isEqualTo(entryOf(new Page(1))).isNotEqualTo(entryOf(new Page(2)));
    }

    @Test
    void a_copy_that_has_lost_a_field_or_a_comparator_differs_from_its_value() {
        assertThat(ObjectDigest.haveSameState(new Page(7), new Page(7))).isTrue();
        assertThat(ObjectDigest.haveSameState(new Page(7), new Page(0))).isFalse();
        assertThat(ObjectDigest.haveSameState(new Filter("a"), new Filter("a"))).isTrue();
        assertThat(ObjectDigest.haveSameState(new Filter("a"), new Filter("b"))).isFalse();
        assertThat(ObjectDigest.haveSameState(new TreeMap<>(String.CASE_INSENSITIVE_ORDER), Map.of()))
                .isFalse();
    }
}
