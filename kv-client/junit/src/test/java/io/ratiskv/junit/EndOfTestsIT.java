package io.ratiskv.junit;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.testing.Jvms;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class EndOfTestsIT {
    /** Tests whose JVM is killed in the middle, with a member that was paused. */
    static final class Killed {
        public static void main(String[] args) throws InterruptedException {
            KvCluster running = KvCluster.members(1).start();
            KvCluster paused = KvCluster.members(1).start();
            paused.pause("n1");
            ProcessHandle.current()
                    .children()
                    .filter(child -> child.info().command().orElse("").endsWith("java"))
                    .forEach(child -> System.out.println(child.pid()));
            System.out.println("end " + running.endpoints());
            Thread.sleep(Duration.ofMinutes(5).toMillis());
        }
    }

    @Test
    void no_member_outlives_a_jvm_that_is_killed() throws IOException {
        Process tests = Jvms.process(Killed.class, List.of())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        List<ProcessHandle> members;
        try (BufferedReader out = tests.inputReader(StandardCharsets.UTF_8)) {
            members = out.lines()
                    .takeWhile(line -> !line.startsWith("end"))
                    .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                    .toList();
        } finally {
            tests.destroyForcibly();
        }

        try {
            assertThat(members).hasSize(2);
            await().atMost(TIMEOUT).until(() -> members.stream().noneMatch(ProcessHandle::isAlive));
        } finally {
            members.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
