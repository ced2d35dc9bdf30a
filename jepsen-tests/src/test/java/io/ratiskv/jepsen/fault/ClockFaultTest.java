package io.ratiskv.jepsen.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.testing.RequiredTools;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class ClockFaultTest {
    private static final long SECOND = 1_000_000_000L;

    @TempDir
    Path directory;

    @Test
    void a_clock_step_moves_only_the_wall_clock_and_healing_reverts_it() throws IOException {
        ClockFault clock = clock();
        try (ProgramProcess program = program(clock)) {
            assertWallClockOffset(program, 0);
            assertThat(clock.falseReadings()).isZero();
            clock.stepWall(Duration.ofHours(-1));
            assertWallClockOffset(program, -3_600_000);
            long asked = System.nanoTime();
            long answered = program.number("nano");
            assertThat(answered).isBetween(asked - SECOND, System.nanoTime() + SECOND);
            assertThat(clock.falseReadings()).isPositive();
            clock.heal();
            assertWallClockOffset(program, 0);
        }
    }

    @Test
    void a_drift_speeds_up_the_monotonic_clock_and_healing_does_not_move_it_backward() throws IOException {
        ClockFault clock = clock();
        try (ProgramProcess program = program(clock)) {
            program.ask("nano");
            clock.drift(50);
            long before = program.number("nano");
            long began = System.nanoTime();
            // 200 ms by its own clock are 4 ms of ours.
            program.ask("park");
            long passed = System.nanoTime() - began;
            long gained = program.number("nano") - before;
            assertThat(gained).isGreaterThan(10 * passed).isGreaterThanOrEqualTo(SECOND / 5);
            clock.heal();
            long healedAt = System.nanoTime();
            long healed = program.number("nano");
            assertThat(healed).isGreaterThanOrEqualTo(before + gained);
            long gainedSince = program.number("nano") - healed;
            assertThat(gainedSince).isLessThan(System.nanoTime() - healedAt + SECOND);
        }
    }

    private static void assertWallClockOffset(ProgramProcess program, long offsetMillis) throws IOException {
        long asked = System.currentTimeMillis();
        long answered = program.number("wall") - offsetMillis;
        assertThat(answered).isBetween(asked - 1_000, System.currentTimeMillis() + 1_000);
    }

    private ClockFault clock() {
        RequiredTools.require(NativeCode.unavailable());
        return new ClockFault(directory.resolve("clock"));
    }

    private ProgramProcess program(ClockFault clock) throws IOException {
        return new ProgramProcess(ClockFault.library(), clock.variables(), directory.resolve("file"));
    }
}
