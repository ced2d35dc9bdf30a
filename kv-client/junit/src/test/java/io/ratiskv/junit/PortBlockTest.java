package io.ratiskv.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PortBlockTest {
    @Test
    void concurrent_port_blocks_do_not_overlap() {
        List<PortBlock> blocks = new ArrayList<>();
        try {
            Set<Integer> ports = new HashSet<>();
            // Enough blocks that some would start their search at the same port.
            for (int i = 0; i < 100; i++) {
                PortBlock block = PortBlock.take();
                blocks.add(block);
                assertThat(ports.add(block.port(0))).isTrue();
                assertThat(ports.add(block.port(14))).isTrue();
            }
        } finally {
            blocks.forEach(PortBlock::close);
        }
    }
}
