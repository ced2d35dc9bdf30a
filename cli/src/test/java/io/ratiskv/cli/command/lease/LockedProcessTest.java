package io.ratiskv.cli.command.lease;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.TestConsole;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.client.Lease;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Real programs under a lease whose state the test sets. They run until they are signalled or the test ends. */
@DisabledOnOs(OS.WINDOWS)
final class LockedProcessTest {
    @TempDir
    Path directory;

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private LockedProcess held() {
        return new LockedProcess(TestConsole.of(directory, err, err), "lock 'a'");
    }

    private static CompletableFuture<Integer> running(LockedProcess held, String script) {
        return CompletableFuture.supplyAsync(() -> {
            try {
                return held.run(List.of("sh", "-c", script), Map.of(LockCommand.FENCE, "42"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    @Test
    void the_program_receives_the_fencing_token_and_its_exit_code_is_returned() throws IOException {
        try (LockedProcess held = held()) {
            held.acquired().accept(Lease.State.ALIVE);
            assertThat(running(held, "echo $RATISKV_FENCE > fence; exit 9").join())
                    .isEqualTo(9);
        }
        assertThat(Files.readString(directory.resolve("fence"))).isEqualTo("42\n");
    }

    @Test
    void the_program_gets_sigterm_and_can_clean_up_when_the_lock_is_at_risk() {
        try (LockedProcess held = held()) {
            var listener = held.acquired();
            CompletableFuture<Integer> run =
                    running(held, "trap 'touch tidy; exit 0' TERM; touch up; while [ -e up ]; do sleep 0.05; done");
            await().until(() -> Files.exists(directory.resolve("up")));
            listener.accept(Lease.State.AT_RISK);
            assertThat(run.join()).isEqualTo(ExitCode.LOST);
            assertThat(directory.resolve("tidy")).exists();
            assertThat(err.toString(UTF_8)).contains("lock 'a' is at risk");
        }
    }

    @Test
    void a_program_that_ignores_sigterm_is_killed_when_the_lock_is_lost() {
        try (LockedProcess held = held()) {
            var listener = held.acquired();
            CompletableFuture<Integer> run =
                    running(held, "trap '' TERM; touch up; while [ -e up ]; do sleep 0.05; done");
            await().until(() -> Files.exists(directory.resolve("up")));
            listener.accept(Lease.State.AT_RISK);
            assertThat(run).isNotDone();
            listener.accept(Lease.State.LOST);
            assertThat(run.join()).isEqualTo(ExitCode.LOST);
            assertThat(err.toString(UTF_8)).contains("lock 'a' is lost");
        }
    }

    @Test
    void child_processes_also_get_sigterm_and_are_awaited_when_the_lock_is_at_risk() {
        try (LockedProcess held = held()) {
            var listener = held.acquired();
            CompletableFuture<Integer> run = running(
                    held,
                    "sh -c 'trap \"sleep 0.3; touch tidy; exit\" TERM; touch up; while [ -e up ]; do sleep 0.05; done' & wait");
            await().until(() -> Files.exists(directory.resolve("up")));
            listener.accept(Lease.State.AT_RISK);
            assertThat(run.join()).isEqualTo(ExitCode.LOST);
            assertThat(directory.resolve("tidy")).exists();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_child_process_that_ignores_sigterm_is_killed_when_the_lock_is_lost() throws IOException {
        try (LockedProcess held = held()) {
            var listener = held.acquired();
            CompletableFuture<Integer> run = running(
                    held,
                    "sh -c 'trap \"\" TERM; echo $$ > pid; touch up; while [ -e up ]; do sleep 0.05; done' & wait");
            await().until(() -> Files.exists(directory.resolve("up")));
            String pid = Files.readString(directory.resolve("pid")).strip();
            listener.accept(Lease.State.AT_RISK);
            await().during(Duration.ofMillis(200)).until(() -> !run.isDone());
            listener.accept(Lease.State.LOST);
            assertThat(run.join()).isEqualTo(ExitCode.LOST);
            assertThat(runs(pid)).isFalse();
        }
    }

    @Test
    void the_program_is_not_started_after_kvctl_has_received_a_shutdown_signal() throws InterruptedException {
        LockedProcess held = held();
        Thread signal = new Thread(held::askedToEnd);
        signal.start();
        while (!Thread.currentThread().isInterrupted()) {
            Thread.onSpinWait();
        }
        held.acquired().accept(Lease.State.ALIVE);
        assertThat(Thread.currentThread().isInterrupted())
                .as("interrupted while it gives back")
                .isFalse();
        assertThat(running(held, "touch up").join()).isEqualTo(ExitCode.NO);
        held.close();
        signal.join();
        assertThat(directory.resolve("up")).doesNotExist();
    }

    /** A zombie does not count as running. */
    private static boolean runs(String pid) throws IOException {
        Path command = Path.of("/proc", pid, "cmdline");
        return Files.exists(command) && !Files.readString(command).isEmpty();
    }

    @Test
    void the_program_is_not_started_while_the_lock_is_at_risk() {
        try (LockedProcess held = held()) {
            held.acquired().accept(Lease.State.AT_RISK);
            assertThat(running(held, "touch up").join()).isEqualTo(ExitCode.LOST);
            assertThat(directory.resolve("up")).doesNotExist();
        }
    }

    @Test
    void a_holder_without_a_program_is_informed_of_the_loss() throws InterruptedException {
        try (LockedProcess held = held()) {
            held.acquired().accept(Lease.State.LOST);
            assertThat(held.await()).isEqualTo(ExitCode.LOST);
        }
    }
}
