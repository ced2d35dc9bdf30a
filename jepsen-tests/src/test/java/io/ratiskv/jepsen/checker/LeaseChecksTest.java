package io.ratiskv.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.checker.Verdict.Result;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.LeaseRequest;
import io.ratiskv.jepsen.history.LeaseResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LeaseChecksTest {
    private static final Duration LATE_MAX = Duration.ofSeconds(10);

    private final List<Call<LeaseRequest, LeaseResponse>> calls = new ArrayList<>();
    private int event;

    @Test
    void a_lease_that_expires_slightly_late_with_all_its_keys_is_valid() {
        grant(0, 7, 1_000);
        put(10, "a", 7, 2);
        put(20, "b", 7, 3);
        keepAlive(500, 7, 1_000);
        gone(1_550, "a", 4);
        gone(1_551, "b", 4);
        keepAlive(1_600, 7, 0);
        read(1_700, 4);
        assertThat(verdicts()).allMatch(Verdict::valid);
        assertThat(LeaseChecks.lateness(calls)).containsExactly(50_000_000);
    }

    @Test
    void a_key_deleted_before_the_renewed_ttl_elapses_is_reported_as_early() {
        grant(0, 7, 1_000);
        put(10, "a", 7, 2);
        keepAlive(500, 7, 1_000);
        gone(1_400, "a", 3);
        assertThat(reasons(0))
                .singleElement()
                .asString()
                .startsWith("early: key a")
                .contains("99.0 ms");
    }

    @Test
    void an_early_expiry_is_valid_within_the_allowed_clock_rate() {
        grant(0, 7, 1_000);
        put(10, "a", 7, 2);
        gone(800, "a", 3);
        assertThat(LeaseChecks.verdicts(calls, LATE_MAX, 1.25)).allMatch(Verdict::valid);
        assertThat(reasons(0)).singleElement().asString().contains("199.0 ms too early");
    }

    /** The store counts in whole ones. */
    @Test
    void an_expiry_one_millisecond_early_is_valid_and_two_milliseconds_early_is_a_violation() {
        grant(0, 7, 1_000);
        put(10, "a", 7, 2);
        gone(999, "a", 3);
        assertThat(verdicts()).allMatch(Verdict::valid);
        grant(2_000, 8, 1_000);
        put(2_010, "b", 8, 4);
        gone(2_998, "b", 5);
        assertThat(reasons(0)).singleElement().asString().startsWith("early: key b");
    }

    @Test
    void a_keep_alive_that_finds_no_lease_before_the_ttl_elapses_is_reported_as_early() {
        grant(0, 7, 1_000);
        put(10, "a", 7, 2);
        keepAlive(900, 7, 0);
        gone(1_100, "a", 3);
        assertThat(reasons(0)).singleElement().asString().startsWith("early: lease 7");
    }

    @Test
    void a_key_deleted_before_the_reported_remaining_ttl_elapses_is_reported_as_early() {
        grant(0, 7, 1_000);
        put(10, "a", 7, 2);
        call(500, "ttl", new LeaseRequest.TimeToLive(7), new LeaseResponse.Remaining(900));
        gone(1_300, "a", 3);
        assertThat(reasons(0)).singleElement().asString().startsWith("early: key a");
    }

    @Test
    void an_explicitly_deleted_key_and_the_keys_of_a_revoked_lease_may_disappear_immediately() {
        grant(0, 7, 1_000);
        put(10, "a", 7, 2);
        put(11, "b", 7, 3);
        call(20, "delete", new LeaseRequest.Delete("b"), new LeaseResponse.At(4));
        gone(25, "b", 4);
        call(30, "revoke", new LeaseRequest.Revoke(7), new LeaseResponse.At(5));
        gone(35, "a", 5);
        assertThat(verdicts()).allMatch(Verdict::valid);
    }

    @Test
    void a_renewal_with_an_unknown_outcome_makes_an_expiry_neither_early_nor_late() {
        grant(0, 7, 1_000);
        put(10, "a", 7, 2);
        calls.add(new Call<>(
                1,
                "keep-alive",
                new LeaseRequest.KeepAlive(7),
                null,
                Completion.INFO,
                event++,
                event++,
                900_000_000,
                901_000_000,
                ""));
        gone(1_050, "a", 3);
        assertThat(verdicts()).allMatch(Verdict::valid);
        assertThat(LeaseChecks.lateness(calls)).isEmpty();
    }

    @Test
    void a_key_that_outlives_its_lease_is_a_violation() {
        grant(0, 7, 1_000);
        put(10, "a", 7, 2);
        put(11, "b", 7, 3);
        gone(1_010, "a", 4);
        for (int at = 1_100; at < 12_000; at += 100) {
            grant(at, at, 60_000);
        }
        read(12_000, 4, "b");
        assertThat(reasons(1)).singleElement().asString().startsWith("stays: key b of lease 7 is there 11000 ms");
    }

    @Test
    void a_lease_may_outlive_its_ttl_while_there_is_no_leader() {
        grant(0, 7, 1_000);
        put(10, "a", 7, 2);
        put(11, "b", 7, 3);
        read(133_000, 3, "a", "b");
        gone(133_100, "a", 4);
        gone(133_100, "b", 4);
        assertThat(verdicts()).allMatch(Verdict::valid);
    }

    @Test
    void keys_of_one_lease_deleted_at_different_revisions_are_a_violation() {
        grant(0, 7, 1_000);
        put(10, "a", 7, 2);
        put(11, "b", 7, 3);
        gone(1_010, "a", 4);
        gone(1_010, "b", 5);
        assertThat(reasons(1)).singleElement().asString().startsWith("in-parts");
    }

    @Test
    void a_detached_key_deleted_with_its_former_lease_is_a_violation() {
        grant(0, 7, 1_000);
        put(10, "a", 7, 2);
        put(11, "b", 7, 3);
        put(12, "b", 0, 4);
        gone(1_010, "a", 5);
        gone(1_010, "b", 5);
        read(1_100, 5);
        assertThat(reasons(1)).hasSize(2).allMatch(reason -> reason.startsWith("went: key b"));
    }

    @Test
    void a_key_attached_to_an_expired_lease_is_a_violation() {
        grant(0, 7, 1_000);
        put(10, "a", 7, 2);
        gone(1_010, "a", 3);
        put(1_020, "b", 7, 4);
        assertThat(reasons(1)).singleElement().asString().startsWith("attached: key b");
    }

    @Test
    void a_key_with_an_unknown_put_is_not_checked() {
        grant(0, 7, 1_000);
        put(10, "a", 7, 2);
        put(11, "b", 7, 3);
        calls.add(new Call<>(
                1,
                "put",
                new LeaseRequest.Put("b", 0),
                null,
                Completion.INFO,
                event++,
                event++,
                12_000_000,
                13_000_000,
                ""));
        gone(1_010, "a", 4);
        read(20_000, 4, "b");
        assertThat(verdicts()).allMatch(Verdict::valid);
    }

    @Test
    void leases_without_an_observed_expiry_give_an_unknown_verdict() {
        grant(0, 7, 1_000);
        assertThat(verdicts()).allMatch(verdict -> verdict.result() == Result.UNKNOWN);
    }

    private void grant(long at, long id, long ttlMillis) {
        call(at, "grant", new LeaseRequest.Grant(ttlMillis), new LeaseResponse.Granted(id));
    }

    private void keepAlive(long at, long id, long remainingMillis) {
        call(at, "keep-alive", new LeaseRequest.KeepAlive(id), new LeaseResponse.Remaining(remainingMillis));
    }

    private void put(long at, String key, long lease, long revision) {
        call(at, "put", new LeaseRequest.Put(key, lease), new LeaseResponse.At(revision));
    }

    private void gone(long at, String key, long revision) {
        call(at, "observed", new LeaseRequest.Observed(), new LeaseResponse.Gone(key, revision));
    }

    private void read(long at, long revision, String... keys) {
        call(at, "read", new LeaseRequest.ReadAll(), new LeaseResponse.Keys(revision, List.of(keys)));
    }

    /** Takes no time. */
    private void call(long atMillis, String function, LeaseRequest input, @Nullable LeaseResponse output) {
        calls.add(new Call<>(
                0,
                function,
                input,
                output,
                Completion.OK,
                event++,
                event++,
                atMillis * 1_000_000,
                atMillis * 1_000_000,
                ""));
    }

    private List<Verdict> verdicts() {
        return LeaseChecks.verdicts(calls, LATE_MAX, 1);
    }

    private List<String> reasons(int verdict) {
        return verdicts().get(verdict).violations().stream()
                .map(Violation::reason)
                .toList();
    }
}
