package io.ratiskv.server.fakes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    private static final int MANY = 20_000;

    @Test
    void the_ports_and_http_ports_of_different_jvms_do_not_overlap() {
        Set<Integer> first = many(1);
        Set<Integer> second = many(2);

        assertThat(first).hasSizeGreaterThan(300).doesNotContainAnyElementsOf(second);
        assertThat(http(first)).doesNotContainAnyElementsOf(first).doesNotContainAnyElementsOf(second);
        assertThat(http(second)).doesNotContainAnyElementsOf(second).doesNotContainAnyElementsOf(first);
    }

    @Test
    void ports_requested_one_at_a_time_are_distinct() {
        assertThat(IntStream.range(0, 50).map(i -> FreePorts.free())).doesNotHaveDuplicates();
    }

    @Test
    void all_http_ports_are_below_the_default_ports_of_a_manually_started_cluster() {
        assertThat(http(many(FreePorts.FORKS))).allMatch(port -> port < 7_101);
    }

    private static Set<Integer> many(int fork) {
        return IntStream.range(0, MANY).mapToObj(i -> FreePorts.any(fork)).collect(Collectors.toSet());
    }

    private static Set<Integer> http(Set<Integer> clientPorts) {
        return clientPorts.stream().map(port -> port + FreePorts.HTTP_ABOVE).collect(Collectors.toSet());
    }
}
