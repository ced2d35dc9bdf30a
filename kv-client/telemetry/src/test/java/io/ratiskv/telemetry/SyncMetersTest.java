package io.ratiskv.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.JobStatus.State;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class SyncMetersTest {
    private final MeterRegistry meters = new SimpleMeterRegistry();

    private static JobStatus status(String name, State state, OptionalLong differences) {
        return new JobStatus(
                name,
                Job.Type.CAPTURE,
                state,
                "",
                7,
                5,
                Duration.ofMillis(1500),
                2,
                3,
                differences,
                Instant.EPOCH,
                List.of(),
                Optional.empty(),
                JobStatus.Remedy.NONE,
                List.of());
    }

    private void bind(JobStatus status) {
        SyncMeters.bindStatus(meters, () -> status);
    }

    private double value(String suffix, String job) {
        return meters.get("ratis.kv.sync." + suffix)
                .tags("name", job, "type", "capture")
                .meter()
                .measure()
                .iterator()
                .next()
                .getValue();
    }

    @Test
    void every_number_of_the_status_is_a_meter_that_survives_garbage_collection() {
        bind(status("customers", State.HOLDING, OptionalLong.of(4)));
        System.gc();

        assertThat(meters.get("ratis.kv.sync.lag").timeGauge().value(TimeUnit.SECONDS))
                .isEqualTo(1.5);
        assertThat(value("waiting", "customers")).isEqualTo(7);
        assertThat(value("held", "customers")).isEqualTo(5);
        assertThat(value("rewinds", "customers")).isEqualTo(2);
        assertThat(value("duplicates", "customers")).isEqualTo(3);
        assertThat(value("differences", "customers")).isEqualTo(4);
    }

    @Test
    void only_a_job_that_needs_an_operator_is_shown_as_blocked() {
        AtomicReference<State> now = new AtomicReference<>(State.STARTING);
        SyncMeters.bindStatus(meters, () -> status("customers", now.get(), OptionalLong.empty()));
        for (State state : State.values()) {
            now.set(state);
            assertThat(value("blocked", "customers")).as("%s", state).isEqualTo(state == State.BLOCKED ? 1 : 0);
        }
    }

    @Test
    void only_a_note_about_lost_messages_is_shown_as_a_loss() {
        for (String note : List.of("messages may be lost: the store was restored", "the outbox keeps no rows")) {
            bind(new JobStatus(
                    "orders",
                    Job.Type.OUTBOX,
                    State.RUNNING,
                    "",
                    0,
                    0,
                    Duration.ZERO,
                    1,
                    0,
                    OptionalLong.empty(),
                    Instant.EPOCH,
                    List.of(note),
                    Optional.empty(),
                    JobStatus.Remedy.NONE,
                    note.contains("lost") ? List.of(note) : List.of()));
            assertThat(meters.get("ratis.kv.sync.loss").gauge().value()).isEqualTo(note.contains("lost") ? 1 : 0);
        }
    }

    @Test
    void a_job_that_was_never_verified_does_not_report_zero_differences() {
        bind(status("customers", State.RUNNING, OptionalLong.empty()));
        assertThat(value("differences", "customers")).isNaN();
    }

    @Test
    void only_a_set_with_a_consistent_state_reports_an_age() {
        bind(status("customers", State.RUNNING, OptionalLong.empty()));
        bind(new JobStatus(
                "shop",
                Job.Type.CAPTURE,
                State.RUNNING,
                "",
                0,
                0,
                Duration.ZERO,
                0,
                0,
                OptionalLong.empty(),
                Instant.ofEpochSecond(100),
                List.of(),
                Optional.of(Instant.ofEpochSecond(10)),
                JobStatus.Remedy.NONE,
                List.of()));
        System.gc();

        assertThat(value("consistent.age", "customers")).isNaN();
        assertThat(value("consistent.age", "shop")).isEqualTo(90);
    }

    @Test
    void a_restarted_job_replaces_its_own_meters_and_no_others() {
        bind(status("customers", State.STOPPED, OptionalLong.of(4)));
        bind(status("products", State.RUNNING, OptionalLong.of(9)));
        bind(status("customers", State.RUNNING, OptionalLong.of(0)));

        assertThat(value("differences", "customers")).isZero();
        assertThat(value("differences", "products")).isEqualTo(9);
    }
}
