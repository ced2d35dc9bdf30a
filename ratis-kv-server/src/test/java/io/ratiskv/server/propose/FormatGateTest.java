package io.ratiskv.server.propose;

import static io.ratiskv.server.fakes.Outcomes.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.ProtectRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.LogFormats;
import io.ratiskv.server.consensus.LogClock;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.runtime.Alarm;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A build that reads formats 2 to 9, where protecting a range is new in 9. */
class FormatGateTest extends BatchedWrites {
    private static final LogFormats NEXT = new LogFormats(2, 9, command -> command.hasProtect() ? 9 : 8);
    private static final Command PROTECT =
            Command.newBuilder().setProtect(ProtectRequest.getDefaultInstance()).build();

    private int applied = 8;
    private int wanted = 9;
    private final FormatGate gate = new FormatGate(NEXT, () -> applied, () -> wanted);

    @Test
    void a_command_of_a_new_format_gets_a_retryable_error_until_the_formats_of_the_members_are_known() {
        assertThat(gate.refusal(PROTECT)).hasValueSatisfying(refusal -> {
            assertThat(refusal.code()).isEqualTo(ErrorCode.UNAVAILABLE);
            assertThat(refusal.retryAfterMs()).isPositive();
        });
        everybodyReads(8);
        assertThat(gate.refusal(PROTECT)).map(Refusal::code).hasValue(ErrorCode.UNSUPPORTED_COMMAND);
        gate.nobodyIsAsked();
        assertThat(gate.refusal(PROTECT)).map(Refusal::code).hasValue(ErrorCode.UNAVAILABLE);
    }

    @Test
    void a_command_of_a_new_format_is_refused_as_unsupported_until_every_member_reads_that_format() {
        everybodyReads(8);
        assertThat(gate.refusal(PROTECT)).hasValueSatisfying(refusal -> {
            assertThat(refusal.code()).isEqualTo(ErrorCode.UNSUPPORTED_COMMAND);
            assertThat(refusal.limit()).isEqualTo(8);
            assertThat(refusal.actual()).isEqualTo(9);
        });
        assertThat(gate.refusal(put("a"))).isEmpty();

        everybodyReads(9);
        assertThat(gate.refusal(PROTECT)).isEmpty();
    }

    @Test
    void a_command_of_a_new_format_is_refused_again_after_a_member_is_downgraded() {
        everybodyReads(9);
        everybodyReads(8);

        assertThat(gate.refusal(PROTECT)).isPresent();
    }

    @Test
    void during_a_membership_change_the_usable_format_can_fall_but_not_rise() {
        int before = gate.changes();
        gate.membersChange();
        gate.everybodyReads(9, before);
        assertThat(gate.newest()).isEqualTo(8);

        gate.membersChanged();
        gate.everybodyReads(9, before);
        assertThat(gate.newest()).isEqualTo(8);

        everybodyReads(9);
        assertThat(gate.newest()).isEqualTo(9);
        gate.membersChange();
        assertThat(gate.newest()).isEqualTo(9);
        everybodyReads(8);
        assertThat(gate.newest()).isEqualTo(8);
    }

    @Test
    void a_format_that_was_already_applied_is_accepted_without_asking_the_members() {
        applied = 9;

        assertThat(gate.refusal(PROTECT)).isEmpty();
        assertThat(gate.settled()).isTrue();
    }

    @Test
    void the_usable_format_never_exceeds_the_newest_format_of_this_build() {
        everybodyReads(99);

        assertThat(gate.newest()).isEqualTo(9);
    }

    @Test
    void a_command_does_not_activate_its_format_before_the_operator_has() {
        wanted = 0;
        assertThat(gate.refusal(PROTECT)).map(Refusal::code).hasValue(ErrorCode.UNSUPPORTED_COMMAND);

        everybodyReads(9);

        assertThat(gate.refusal(PROTECT).orElseThrow().message()).contains("raft.log-format=9");
    }

    @Test
    void an_entry_has_the_least_format_that_its_commands_need() {
        applied = 9;
        wanted = 0;
        batcher = nextBatcher();
        submit("a", "b");
        propose.runAll();
        batcher.submit(put("c"), clock.in(TIMEOUT), outcomes.of("c"));
        batcher.submit(PROTECT, clock.in(TIMEOUT), outcomes.of("protect"));
        tickAfter(Duration.ofSeconds(1));

        assertThat(log.proposal(0).batch().getFormat()).isEqualTo(8);
        assertThat(log.proposal(1).batch().getFormat()).isEqualTo(9);
    }

    @ParameterizedTest
    @ValueSource(strings = {"new term", "member down", "membership change"})
    void a_cluster_on_format_4_gets_entries_of_format_8(String situation) {
        applied = 4;
        wanted = 4;
        switch (situation) {
            case "member down" -> everybodyReads(0);
            case "membership change" -> gate.membersChange();
            default -> gate.nobodyIsAsked();
        }
        batcher = nextBatcher();
        var _ = batcher.passTime();
        propose.runAll();
        submit("a");
        tickAfter(Duration.ofSeconds(1));

        assertThat(log.batchSizes()).containsExactly(0, 1);
        assertThat(log.proposals()).allMatch(proposal -> proposal.batch().getFormat() == 8);
        assertThat(gate.newest()).as("what a new member must read").isEqualTo(8);
    }

    @Test
    void entries_use_the_configured_format_once_all_members_read_it() {
        batcher = nextBatcher();
        submit("a");
        propose.runAll();
        everybodyReads(9);
        batcher.submit(put("c"), clock.in(TIMEOUT), outcomes.of("c"));
        tickAfter(Duration.ofSeconds(1));

        assertThat(log.proposal(0).batch().getFormat()).isEqualTo(8);
        assertThat(log.proposal(1).batch().getFormat()).isEqualTo(9);
        assertThat(log.proposal(0).batch().getWriterReads()).isEqualTo(9);
    }

    @Test
    void a_configured_format_unknown_to_this_build_is_not_written() {
        wanted = 99;
        everybodyReads(99);
        batcher = nextBatcher();
        submit("a");
        propose.runAll();

        assertThat(log.proposal(0).batch().getFormat()).isEqualTo(9);
    }

    @Test
    void a_refused_command_is_not_proposed() {
        everybodyReads(8);
        batcher = nextBatcher();
        batcher.submit(PROTECT, clock.in(TIMEOUT), outcomes.of("protect"));
        propose.runAll();

        assertThat(outcomes.received("protect")).singleElement().asString().contains("UNSUPPORTED_COMMAND");
        assertThat(log.batchSizes()).isEmpty();
    }

    private void everybodyReads(int format) {
        gate.everybodyReads(format, gate.changes());
    }

    private WriteBatcher nextBatcher() {
        return new WriteBatcher(
                log,
                new LogClock(() -> appliedLogTime, clock),
                limits(4_096, 64 << 20, true),
                propose,
                clock,
                WriteObserver.NONE,
                gate,
                Batchers.NO_FACTS,
                Alarm.NONE);
    }
}
