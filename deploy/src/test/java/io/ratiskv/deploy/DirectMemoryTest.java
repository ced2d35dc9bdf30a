package io.ratiskv.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.transport.FrontEndLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the direct memory limit covers the sum of the limits of everything that uses direct buffers. */
class DirectMemoryTest {
    private static final long ENTRY_BYTES = 4 << 20;
    private static final long SNAPSHOT_PIECE_BYTES = 2 << 20;
    private static final int PIECES_ON_THEIR_WAY = 8;
    private static final int OTHER_MEMBERS = 4;

    @Test
    void connection_and_raft_buffers_fit_into_the_direct_memory_limit_of_a_pod() throws IOException {
        long given = given();
        // The buffer that the log is written through, an entry that arrives, and what is sent to each other member.
        long raft = 2 * ENTRY_BYTES + OTHER_MEMBERS * (ENTRY_BYTES + PIECES_ON_THEIR_WAY * SNAPSHOT_PIECE_BYTES);

        assertThat(MemoryPlan.USUAL.limits().directBytes()).isEqualTo(given);
        assertThat(FrontEndLimits.of(ServerConfig.DEFAULTS, MemoryPlan.USUAL).directBytesMax() + raft)
                .isLessThan(given);
    }

    private static long given() throws IOException {
        Matcher option = Pattern.compile("-XX:MaxDirectMemorySize=(\\d+)m")
                .matcher(Files.readString(Path.of("src/image/app/member.options")));
        assertThat(option.find()).isTrue();
        return Long.parseLong(option.group(1)) << 20;
    }
}
