package io.ratiskv.server.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopicBindingsTest {
    private static final List<String> WORDS = List.of("a", "b", "*", "#", "", "c", "d", "e", "f");

    private record Binding(String queue, String pattern) {}

    private final TopicBindings bindings = new TopicBindings();

    @Test
    void after_any_changes_a_search_finds_what_trying_each_pattern_finds_in_steps_that_ignore_the_history() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            List<String> words = WORDS.subList(0, 4 + random.nextInt(WORDS.size() - 3));
            TopicBindings changed = new TopicBindings();
            List<Binding> bound = new ArrayList<>();
            for (int change = 0; change < 100; change++) {
                Binding binding = new Binding("q" + random.nextInt(20), text(random, words));
                if (!bound.isEmpty() && random.nextInt(3) == 0) {
                    Binding removed = bound.remove(random.nextInt(bound.size()));
                    assertThat(changed.remove(removed.queue(), removed.pattern()))
                            .isTrue();
                } else if (changed.put(binding.queue(), binding.pattern(), BindingOwner.UNKNOWN)) {
                    bound.add(binding);
                }
                String key = text(random, words);
                Collections.shuffle(bound, random);
                TopicBindings loaded = new TopicBindings();
                bound.forEach(one -> loaded.put(one.queue(), one.pattern(), BindingOwner.UNKNOWN));

                assertThat(changed.matching(key))
                        .as("seed %d, key %s", seed, key)
                        .isEqualTo(bound.stream()
                                .filter(one -> matches(RoutingKey.words(one.pattern()), RoutingKey.words(key)))
                                .map(Binding::queue)
                                .distinct()
                                .sorted()
                                .toList());
                assertThat(steps(changed, key)).as("seed %d, key %s", seed, key).isEqualTo(steps(loaded, key));
                assertThat(changed.queues()).isEqualTo(loaded.queues());
            }
        }
    }

    @Test
    void patterns_that_do_not_match_cost_nothing() {
        for (int i = 0; i < 16_384; i++) {
            bindings.put("q" + i % 4_096, "shop.*.device." + i + ".#", BindingOwner.UNKNOWN);
        }

        assertThat(bindings.matching("shop.eu.device.4100.online")).containsExactly("q4");
        // Three words, the key's five words and the wildcards at the branch, one more word, and one binding.
        assertThat(steps(bindings, "shop.eu.device.4100.online")).isEqualTo(3 + 7 + 1 + 1);
    }

    @Test
    void a_pattern_of_many_hashes_costs_one_step_for_each_word() {
        bindings.put("q", "#.a.".repeat(15) + "#.b", BindingOwner.UNKNOWN);

        assertThat(steps(bindings, "a.".repeat(127) + "a")).isEqualTo(32);
    }

    @Test
    void a_search_gives_up_when_it_has_no_steps_left() {
        IntStream.range(0, 1_024).forEach(i -> bindings.put("q" + i, costly(i), BindingOwner.UNKNOWN));
        AtomicInteger steps = new AtomicInteger();

        assertThat(bindings.matchingOrAll(costlyKey(0), 100, steps::set)).hasSize(1_024);
        assertThat(steps).hasValueBetween(101, 100 + 32);
    }

    @Test
    void a_router_searches_once_for_each_key_and_names_all_queues_when_its_steps_are_used_up() {
        IntStream.range(0, 1_024).forEach(i -> bindings.put("q" + i, costly(i), BindingOwner.UNKNOWN));
        QueueRoutes routes = new QueueRoutes();
        routes.bound("events", bindings);
        QueueRoutes.Router router = routes.router();
        int exact = QueueRoutes.Router.STEPS_MAX / steps(bindings, costlyKey(0));

        for (int i = 0; i < exact; i++) {
            assertThat(router.queuesOf("events", costlyKey(i))).containsExactly("q" + i);
            assertThat(router.queuesOf("events", costlyKey(0))).containsExactly("q0");
        }
        assertThat(router.queuesOf("events", costlyKey(exact))).hasSize(1_024);
        assertThat(router.queuesOf("events", costlyKey(exact + 1))).hasSize(1_024);
        assertThat(routes.router().queuesOf("events", costlyKey(exact))).containsExactly("q" + exact);
    }

    /** All these patterns match a {@link #costlyKey} up to their last word. */
    private static String costly(int number) {
        return IntStream.range(0, 10)
                        .mapToObj(bit -> (number >> bit & 1) == 0 ? "a." : "*.")
                        .collect(Collectors.joining())
                + number;
    }

    private static String costlyKey(int number) {
        return "a.".repeat(10) + number;
    }

    private static int steps(TopicBindings bindings, String key) {
        AtomicInteger steps = new AtomicInteger();
        bindings.matching(key, steps::addAndGet);
        return steps.get();
    }

    private static String text(Random random, List<String> words) {
        return random.ints(1 + random.nextInt(5), 0, words.size())
                .mapToObj(words::get)
                .collect(Collectors.joining("."));
    }

    private static boolean matches(List<String> pattern, List<String> key) {
        if (pattern.isEmpty()) {
            return key.isEmpty();
        }
        String word = pattern.getFirst();
        List<String> rest = pattern.subList(1, pattern.size());
        if (word.equals("#")) {
            return IntStream.rangeClosed(0, key.size()).anyMatch(i -> matches(rest, key.subList(i, key.size())));
        }
        return !key.isEmpty()
                && (word.equals("*") || word.equals(key.getFirst()))
                && matches(rest, key.subList(1, key.size()));
    }
}
