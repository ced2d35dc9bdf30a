package io.ratiskv.cli.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LaneTest {
    private static final Lane.Loop NO_LOOP = new Lane.Loop() {
        @Override
        public Work work() {
            throw new AssertionError("nothing is issued here");
        }

        @Override
        public Meter meterOf(Lane lane) {
            throw new AssertionError("nothing is issued here");
        }

        @Override
        public void ended(Lane lane, boolean well) {
            throw new AssertionError("nothing is issued here");
        }
    };

    @Test
    void lanes_generate_disjoint_random_sequences() {
        // With adjacent seeds, each lane would repeat its neighbor's sequence, and a thousand lanes would write only a
        // thousand keys.
        Set<Long> drawn = new HashSet<>();
        for (int number = 0; number < 1_000; number++) {
            Lane lane = new Lane(NO_LOOP, number, 1);
            for (int draw = 0; draw < 100; draw++) {
                drawn.add(lane.random().nextLong());
            }
        }
        assertThat(drawn).hasSize(100_000);
    }
}
