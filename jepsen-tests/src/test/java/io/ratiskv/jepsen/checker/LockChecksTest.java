package io.ratiskv.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.checker.Verdict.Result;
import io.ratiskv.jepsen.history.CallRecorder;
import io.ratiskv.jepsen.history.LockRequest;
import io.ratiskv.jepsen.history.LockResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockChecksTest {
    private final CallRecorder<LockRequest, LockResponse> recorder = new CallRecorder<>();

    @Test
    void successive_holders_and_a_fenced_late_write_are_valid() {
        acquire(1, 4);
        write(1, 4, "4a", 10);
        acquire(2, 5);
        write(2, 5, "5a", 12);
        recorder.begin(1, "write", new LockRequest.Write("l", 4, "4b")).failed("FenceException");
        release(1, 4, false);
        release(2, 5, true);
        assertThat(LockChecks.verdicts(recorder.calls())).allMatch(Verdict::valid);
        assertThat(LockChecks.overlapping(recorder.calls())).isZero();
    }

    @Test
    void a_write_with_an_older_fence_after_a_write_with_a_newer_fence_is_reported_as_an_overlap() {
        acquire(1, 4);
        write(1, 4, "4a", 10);
        acquire(2, 5);
        write(2, 5, "5a", 12);
        write(1, 4, "4b", 13);
        assertThat(reasons(0)).singleElement().asString().startsWith("overlap: l: fence 4");
        assertThat(LockChecks.overlapping(recorder.calls())).isEqualTo(1);
    }

    @Test
    void an_overlap_is_reported_even_if_only_a_watch_observed_the_write() {
        acquire(1, 4);
        acquire(2, 5);
        recorder.begin(1, "write", new LockRequest.Write("l", 4, "4a")).unknown("timeout");
        write(2, 5, "5a", 12);
        observed(5, "5a", 12);
        observed(4, "4a", 14);
        assertThat(reasons(0)).singleElement().asString().startsWith("overlap: l: fence 4");
    }

    @Test
    void an_acknowledged_write_missing_from_a_later_read_is_reported_as_lost() {
        acquire(1, 4);
        write(1, 4, "4a", 10);
        write(1, 4, "4b", 12);
        recorder.begin(9, "observed", new LockRequest.Read("l")).ok(new LockResponse.Effect(4, "4b", 12));
        assertThat(reasons(0)).isEmpty();
        recorder.begin(9, "observed", new LockRequest.Read("l")).ok(new LockResponse.Effect(4, "4a", 10));
        recorder.begin(9, "observed", new LockRequest.Read("l")).ok(new LockResponse.Done());
        assertThat(reasons(0)).hasSize(2).allMatch(reason -> reason.startsWith("lost: the effect at 1"));
    }

    @Test
    void an_observed_effect_of_a_fenced_write_is_a_violation() {
        acquire(1, 4);
        recorder.begin(1, "write", new LockRequest.Write("l", 4, "4a")).failed("FenceException");
        observed(4, "4a", 9);
        assertThat(reasons(0)).singleElement().asString().startsWith("refused:");
    }

    @Test
    void a_decreasing_or_reused_fencing_token_is_a_violation() {
        acquire(1, 5);
        release(1, 5, true);
        acquire(2, 4);
        acquire(1, 4);
        assertThat(reasons(1))
                .anyMatch(reason -> reason.startsWith("falls:"))
                .anyMatch(reason -> reason.startsWith("twice:"));
    }

    @Test
    void a_lock_granted_while_another_holder_is_certain_to_hold_it_is_a_violation() {
        acquire(1, 4);
        acquire(2, 5);
        release(1, 4, true);
        release(2, 5, true);
        assertThat(reasons(2)).singleElement().asString().startsWith("together:");
    }

    @Test
    void a_lock_may_be_granted_while_the_previous_holder_is_uncertain_that_it_holds_it() {
        acquire(1, 4);
        acquire(2, 5);
        release(1, 4, false);
        release(2, 5, true);
        assertThat(reasons(2)).isEmpty();
    }

    @Test
    void locks_that_were_never_acquired_give_an_unknown_verdict() {
        assertThat(LockChecks.verdicts(List.of())).allMatch(verdict -> verdict.result() == Result.UNKNOWN);
    }

    private void acquire(int process, long fence) {
        recorder.begin(process, "acquire", new LockRequest.Acquire("l")).ok(new LockResponse.Acquired(fence));
    }

    private void write(int process, long fence, String value, long revision) {
        recorder.begin(process, "write", new LockRequest.Write("l", fence, value))
                .ok(new LockResponse.At(revision));
    }

    private void release(int process, long fence, boolean held) {
        recorder.begin(process, "release", new LockRequest.Release("l", fence, held))
                .ok(new LockResponse.Done());
    }

    private void observed(long fence, String value, long revision) {
        recorder.begin(9, "observed", new LockRequest.Observed("l"))
                .ok(new LockResponse.Effect(fence, value, revision));
    }

    private List<String> reasons(int verdict) {
        return LockChecks.verdicts(recorder.calls()).get(verdict).violations().stream()
                .map(Violation::reason)
                .toList();
    }
}
