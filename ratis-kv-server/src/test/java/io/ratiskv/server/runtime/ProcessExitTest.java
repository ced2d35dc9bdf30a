package io.ratiskv.server.runtime;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ProcessExitTest {

    private final List<String> events = new CopyOnWriteArrayList<>();

    @Test
    void a_second_failing_thread_waits_for_the_message_of_the_first_even_if_it_is_interrupted() throws Exception {
        ProcessExit exit = new ProcessExit(code -> events.add("halt " + code), TIMEOUT.multipliedBy(2));
        Thread second = new Thread(() -> {
            Thread.currentThread().interrupt();
            exit.exit(0, () -> events.add("second message"));
        });

        exit.exit(1, () -> {
            second.start();
            await().until(() -> second.getState() == Thread.State.TIMED_WAITING || !second.isAlive());
            events.add("first message");
        });
        second.join();

        assertThat(events).containsExactly("first message", "halt 1", "halt 1");
    }

    @Test
    void a_blocked_log_does_not_keep_a_second_thread_from_halting() {
        ProcessExit exit = new ProcessExit(code -> events.add("halt " + code), Duration.ofMillis(1));

        exit.exit(1, () -> {
            new Thread(() -> exit.exit(4, () -> {})).start();
            await().until(() -> events.contains("halt 1"));
        });
    }

    @Test
    void the_process_halts_even_if_logging_fails() {
        ProcessExit exit = new ProcessExit(code -> events.add("halt " + code), TIMEOUT);

        assertThatThrownBy(() -> exit.exit(1, () -> {
                    throw new IllegalStateException("cannot log");
                }))
                .hasMessage("cannot log");

        assertThat(events).containsExactly("halt 1");
    }
}
