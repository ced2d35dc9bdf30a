package io.ratiskv.sync;

import static io.ratiskv.sync.SyncFixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.sync.internal.capture.CaptureWorker;
import io.ratiskv.sync.internal.follow.prefix.PrefixFollower;
import io.ratiskv.sync.internal.follow.queue.QueueFollower;
import io.ratiskv.sync.internal.job.JobMonitor;
import io.ratiskv.sync.internal.job.Worker;
import io.ratiskv.sync.internal.set.capture.SetCaptureWorker;
import io.ratiskv.sync.internal.verify.ContinuousComparison;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.awaitility.core.ThrowingRunnable;

/** Runs a job's steps on the test's thread, so that a test waits for neither its timers nor its backoff. */
final class SteppedJob implements AutoCloseable {
    private final Worker worker;

    private SteppedJob(Worker worker) {
        this.worker = worker;
    }

    static SteppedJob of(SyncFixture fixture, Capture capture) {
        ContinuousComparison never = new ContinuousComparison(fixture.db(), capture.name(), () -> 0);
        return of(fixture, new CaptureWorker(fixture.db(), capture.settings(), never));
    }

    static SteppedJob of(SyncFixture fixture, Follow follow) {
        return of(fixture, follow, Duration.ZERO, () -> 0);
    }

    /** The clock paces the continuous comparison, and the wait for a replaced table to stop changing. */
    static SteppedJob of(SyncFixture fixture, Follow follow, Duration quietPeriod, LongSupplier nanoTime) {
        return fixture.closeLater(new SteppedJob(
                follow.settings().queue().isEmpty()
                        ? new PrefixFollower(fixture.db(), follow.settings(), quietPeriod, nanoTime)
                        : new QueueFollower(fixture.db(), follow.settings(), quietPeriod, nanoTime)));
    }

    static SteppedJob of(SyncFixture fixture, Worker worker) {
        return fixture.closeLater(new SteppedJob(worker));
    }

    Worker.Pause step() throws SQLException, InterruptedException {
        return worker.step();
    }

    Worker.Condition condition() {
        return worker.condition();
    }

    List<String> notes() {
        return worker.notes();
    }

    /** Makes the next step read the table's definition, as it does every 10 seconds. */
    SteppedJob inspect() {
        worker.close();
        return this;
    }

    /** Steps until the assertion holds. A step that fails ends the test. */
    SteppedJob until(ThrowingRunnable assertion) {
        eventually(() -> {
            worker.step();
            assertion.run();
        });
        return this;
    }

    /** Steps until a load has ended. */
    SteppedJob load() {
        return until(() -> assertThat(worker.condition()).isEqualTo(Worker.Condition.RUNNING));
    }

    /** Steps until a capture has nothing left to do. */
    SteppedJob drain() {
        eventually(() -> {
            Worker.Pause pause = worker.step();
            assertThat(worker.condition().state())
                    .isIn(
                            worker instanceof SetCaptureWorker
                                    ? List.of(JobStatus.State.RUNNING, JobStatus.State.HOLDING)
                                    : List.of(JobStatus.State.RUNNING));
            assertThat(pause.maxMillis()).isGreaterThan(pause.minMillis());
        });
        return this;
    }

    /** Steps until the job is blocked, and returns the problem that its status would show. */
    String blocked() {
        return blockage().problem();
    }

    Worker.Condition blockage() {
        AtomicReference<Worker.Condition> condition = new AtomicReference<>();
        eventually(() -> {
            try {
                worker.step();
                condition.set(worker.condition());
            } catch (SQLException | RuntimeException e) {
                worker.close();
                condition.set(JobMonitor.conditionOf(e));
            }
            assertThat(condition.get()).returns(JobStatus.State.BLOCKED, Worker.Condition::state);
        });
        return condition.get();
    }

    @Override
    public void close() {
        worker.close();
    }
}
