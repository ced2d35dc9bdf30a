package io.ratiskv.server.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecentBodiesTest {
    private final RecentBodies bodies = new RecentBodies();

    @Test
    void the_overhead_of_small_bodies_counts_against_the_size_limit() {
        long many = 200_000;
        for (long message = 1; message <= many; message++) {
            bodies.add(message, new StoredBody(1, 0, new byte[10]));
        }
        assertThat(bodies.find(many)).isNotNull();
        assertThat(bodies.find(1)).isNull();
    }

    @Test
    void removing_a_body_frees_its_space() {
        StoredBody large = new StoredBody(1, 0, new byte[9 << 20]);
        bodies.add(1, large);
        bodies.remove(1);
        bodies.add(2, large);
        assertThat(bodies.find(2)).isSameAs(large);
        bodies.add(3, large);
        assertThat(bodies.find(2)).isNull();
        assertThat(bodies.find(3)).isSameAs(large);
    }
}
