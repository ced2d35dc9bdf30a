package io.ratiskv.jepsen.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.jepsen.system.Application.Violation;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JudgeTest {
    private static final Violation LOST = new Violation("money is conserved", "10 are missing");
    private static final String BLOCKED = "doctor: follower copy is blocked since 12 s: run 'kvctl sync repair'";

    private final List<Violation> violated = new ArrayList<>();
    private final List<String> messages = new ArrayList<>();
    private Predicate<String> remedies = message -> false;

    @TempDir
    private Path directory;

    @Test
    void a_violation_while_nothing_is_red_is_silent() {
        violated.add(LOST);

        assertThatThrownBy(judge()::awaitGreen).hasMessageStartingWith("silent").hasMessageContaining("10 are missing");
        assertThatThrownBy(judge()::awaitWorkingOrRed).hasMessageStartingWith("silent");
    }

    @Test
    void a_warning_about_the_machine_neither_excuses_a_violation_nor_has_to_end() {
        messages.add("doctor: n1: its disk is slow: the 99th percentile of fsync is 80 ms");
        messages.add("alert RatisKvWritesSlow: The p99 write latency of members is 1s.");
        judge().awaitGreen();

        violated.add(LOST);
        assertThatThrownBy(judge()::awaitWorkingOrRed).hasMessageStartingWith("silent");
    }

    @Test
    void a_red_message_excuses_a_violation_only_during_an_outage() {
        violated.add(LOST);
        messages.add(BLOCKED);

        judge().awaitWorkingOrRed();
        assertThatThrownBy(judge()::awaitGreen).hasMessageStartingWith("stuck").hasMessageContaining(BLOCKED);
    }

    @Test
    void a_remedy_that_repairs_the_system_leaves_no_finding() {
        violated.add(LOST);
        messages.add(BLOCKED);
        remedies = message -> violated.remove(LOST) && messages.remove(message);

        judge().awaitGreen();

        assertThat(messages).isEmpty();
    }

    @Test
    void a_remedy_that_only_ends_the_message_leaves_a_silent_violation() {
        violated.add(LOST);
        messages.add(BLOCKED);
        remedies = messages::remove;

        assertThatThrownBy(judge()::awaitGreen).hasMessageStartingWith("silent");
    }

    @Test
    void a_remedy_without_effect_is_given_up_although_the_numbers_in_its_message_change() {
        List<String> applied = new ArrayList<>();
        messages.add(BLOCKED);
        remedies = message -> {
            messages.set(0, BLOCKED.replace("12", "13"));
            return applied.add(message);
        };

        assertThatThrownBy(judge()::awaitGreen).hasMessageStartingWith("stuck");
        assertThat(applied).hasSize(3).startsWith(BLOCKED);
    }

    private Judge judge() {
        Judge.Subject subject = new Judge.Subject() {
            @Override
            public List<Violation> violations(Instant time) {
                return List.copyOf(violated);
            }

            @Override
            public List<String> warnings() {
                return List.copyOf(messages);
            }

            @Override
            public boolean remedy(String message) {
                return remedies.test(message);
            }
        };
        return new Judge(subject, Duration.ofMillis(10), new Journal(directory.resolve("journal.txt")));
    }
}
