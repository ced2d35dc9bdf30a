package io.ratiskv.cli.command.common;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.session.ExitCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ShutdownSignalTest {

    private final FakeProcess process = new FakeProcess();

    /** A fake process whose shutdown the test controls. */
    private static final class FakeProcess implements ShutdownSignal.Ending {
        private final List<Thread> hooks = new ArrayList<>();
        private final CompletableFuture<Integer> halted = new CompletableFuture<>();
        private boolean ending;

        @Override
        public void hook(Thread hook) {
            hooks.add(hook);
        }

        @Override
        public void unhook(Thread hook) {
            if (ending) {
                throw new IllegalStateException("Shutdown in progress");
            }
            hooks.remove(hook);
        }

        @Override
        public int awaitFailure(Duration timeout) {
            return ExitCode.FAULT;
        }

        @Override
        public void halt(int exitCode) {
            halted.complete(exitCode);
        }

        /** Shutdown has been requested, but the hooks have not started. */
        void ends() {
            ending = true;
        }

        void runHooks() {
            hooks.forEach(Thread::start);
        }
    }

    @Test
    void a_normal_exit_removes_the_shutdown_hook() {
        try (ShutdownSignal interruption = new ShutdownSignal(() -> {}, process, BEYOND_TIMEOUT)) {
            assertThat(interruption.endsWith(ExitCode.OK)).isEqualTo(ExitCode.OK);
            assertThat(process.hooks).hasSize(1);
        }
        assertThat(process.hooks).isEmpty();
    }

    @Test
    void after_a_signal_the_process_exits_with_the_exit_code_of_the_stopped_command() {
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        try (ShutdownSignal interruption = new ShutdownSignal(() -> stopped.complete(true), process, BEYOND_TIMEOUT)) {
            process.ends();
            process.runHooks();
            await().until(stopped::isDone);
            assertThat(interruption.isAsked()).isTrue();
            assertThat(process.halted).isNotDone();
            interruption.endsWith(ExitCode.REJECTED);
        }
        assertThat(process.halted.join()).isEqualTo(ExitCode.REJECTED);
    }

    @Test
    void a_signal_that_races_with_a_normal_exit_keeps_the_exit_code() {
        try (ShutdownSignal interruption = new ShutdownSignal(() -> {}, process, BEYOND_TIMEOUT)) {
            interruption.endsWith(ExitCode.OK);
            process.ends();
        }
        process.runHooks();
        assertThat(process.halted.join()).isEqualTo(ExitCode.OK);
    }

    @Test
    void an_exit_code_that_is_set_stands_even_if_closing_resources_takes_too_long() {
        try (ShutdownSignal interruption = new ShutdownSignal(() -> {}, process, Duration.ZERO)) {
            interruption.endsWith(ExitCode.OK);
            process.runHooks();
            assertThat(process.halted).succeedsWithin(TIMEOUT).isEqualTo(ExitCode.OK);
        }
    }

    @Test
    void a_command_that_does_not_reach_its_result_in_time_exits_with_1() {
        try (ShutdownSignal interruption = new ShutdownSignal(() -> {}, process, Duration.ZERO)) {
            process.runHooks();
            assertThat(process.halted).succeedsWithin(TIMEOUT).isEqualTo(ExitCode.NO);
        }
    }
}
