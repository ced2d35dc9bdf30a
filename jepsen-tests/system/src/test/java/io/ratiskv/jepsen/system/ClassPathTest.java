package io.ratiskv.jepsen.system;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.cluster.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This module has the class path of an application, which lacks {@code kv-protocol} and the server. */
class ClassPathTest {
    @Test
    void the_harness_starts_a_process_without_its_own_dependencies(@TempDir Path directory) throws Exception {
        ServerProcess process = new ServerProcess("true", directory);

        process.start(List.of("true"));

        assertThat(process.awaitExit(TIMEOUT)).hasValue(0);
    }
}
