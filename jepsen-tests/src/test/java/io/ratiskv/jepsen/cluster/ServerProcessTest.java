package io.ratiskv.jepsen.cluster;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
class ServerProcessTest {

    @TempDir
    Path directory;

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_killed_process_reports_sigkill_and_its_restart_appends_to_the_same_log() {
        try (ServerProcess process = new ServerProcess("n1", directory)) {
            process.start(sleeper("-Dgreeting=hello"));
            awaitLine(process, "up, greeting=hello");
            long first = process.pid().orElseThrow();
            assertThat(process.residentBytes().orElseThrow()).isGreaterThan(1_000_000);
            process.kill();
            assertThat(process.isAlive()).isFalse();
            assertThat(process.awaitExit(TIMEOUT)).hasValue(128 + 9);

            process.start(sleeper("-Dgreeting=again"));
            awaitLine(process, "up, greeting=again");
            assertThat(process.pid().orElseThrow()).isNotEqualTo(first);
            assertThat(process.log()).contains("greeting=hello", "kill -9");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_paused_process_does_nothing_until_it_is_resumed() {
        try (ServerProcess process = new ServerProcess("n1", directory)) {
            process.start(sleeper("-Dgreeting=hello"));
            awaitLine(process, "up, greeting=hello");
            process.pause();
            assertThat(process.isPaused()).isTrue();
            await().until(() -> state(process).equals("T"));
            process.terminate();
            assertThat(process.awaitExit(Duration.ofMillis(300))).isEmpty();
            process.resume();
            assertThat(process.awaitExit(TIMEOUT)).hasValue(3);
            assertThat(process.log()).contains("asked to end");
        }
    }

    @Test
    void a_process_prints_a_thread_dump_and_keeps_running() {
        try (ServerProcess process = new ServerProcess("n1", directory)) {
            process.start(sleeper("-Dgreeting=hello"));
            awaitLine(process, "up, greeting=hello");
            assertThat(process.dumpThreads()).isTrue();
            assertThat(process.log()).contains("SIGQUIT", "at io.ratiskv.jepsen.cluster.Sleeper.main");
            assertThat(process.isAlive()).isTrue();
        }
    }

    @Test
    void an_exit_code_is_reported() {
        try (ServerProcess process = new ServerProcess("n1", directory)) {
            process.start(
                    new ServerCommand(Sleeper.class.getName(), List.of(), List.of("17"), ServerCommand.ownClassPath()));
            assertThat(process.awaitExit(TIMEOUT)).hasValue(17);
        }
    }

    @Test
    void closing_kills_even_a_paused_process() {
        ProcessHandle handle;
        try (ServerProcess process = new ServerProcess("n1", directory)) {
            process.start(sleeper("-Dgreeting=hello"));
            handle = ProcessHandle.of(process.pid().orElseThrow()).orElseThrow();
            process.pause();
        }
        assertThat(handle.isAlive()).isFalse();
    }

    @Test
    void a_leftover_process_is_killed_when_its_directory_is_reused() {
        try (ServerProcess lost = new ServerProcess("n1", directory)) {
            lost.start(sleeper("-Dgreeting=lost"));
            try (ServerProcess next = new ServerProcess("n1", directory)) {
                assertThat(lost.isAlive()).isFalse();
                assertThat(next.isAlive()).isFalse();
            }
        }
    }

    private static ServerCommand sleeper(String flag) {
        return new ServerCommand(
                Sleeper.class.getName(), List.of("-Xmx32m", flag), List.of(), ServerCommand.ownClassPath());
    }

    private static void awaitLine(ServerProcess process, String line) {
        await().until(() -> process.log().contains(line));
    }

    private static String state(ServerProcess process) throws java.io.IOException {
        String stat = Files.readString(Path.of("/proc/" + process.pid().orElseThrow() + "/stat"));
        return stat.substring(stat.lastIndexOf(')') + 2, stat.lastIndexOf(')') + 3);
    }
}
