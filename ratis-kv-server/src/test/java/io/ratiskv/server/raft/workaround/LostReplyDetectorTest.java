package io.ratiskv.server.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.raft.workaround.LostReplyDetector.Progress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The leader's log ends at 139; it has committed 135. */
class LostReplyDetectorTest {
    private static final Progress STANDING = new Progress(135, 140, 135, 140, 135);

    private long nanos = 7;
    private final LostReplyDetector unanswered = new LostReplyDetector(() -> nanos);

    @Test
    void unacknowledged_entries_are_resent_after_every_response_timeout() {
        assertThat(asked(STANDING, 1)).isFalse();
        assertThat(asked(STANDING, 1)).isFalse();
        assertThat(asked(STANDING, 1)).isTrue();
        assertThat(asked(STANDING, 1)).isFalse();
        assertThat(asked(STANDING, 1)).isFalse();
        assertThat(asked(STANDING, 1)).isTrue();
    }

    @Test
    void nothing_is_resent_to_a_follower_that_makes_progress() {
        for (int i = 0; i < 4; i++) {
            assertThat(asked(new Progress(135 + i, 140, 135, 140, 135), 2)).isFalse();
        }
    }

    @Test
    void nothing_is_resent_to_a_follower_that_still_has_unsent_entries() {
        assertThat(standsFor(new Progress(135, 138, 135, 140, 135))).isFalse();
        assertThat(standsFor(new Progress(-1, 0, -1, 0, -1))).isFalse();
    }

    @Test
    void nothing_is_resent_when_leader_and_follower_have_committed_every_entry() {
        assertThat(standsFor(new Progress(135, 140, 139, 140, 139))).isFalse();
        assertThat(standsFor(new Progress(139, 140, 135, 140, 139))).isFalse();
    }

    @Test
    void a_stalled_follower_behind_the_commit_index_of_the_leader_triggers_a_resend() {
        assertThat(standsFor(new Progress(135, 140, 135, 140, 139))).isTrue();
        assertThat(standsFor(new Progress(-1, 140, 135, 140, 139))).isTrue();
    }

    private boolean standsFor(Progress progress) {
        asked(progress, 0);
        return asked(progress, 10);
    }

    private boolean asked(Progress progress, int secondsLater) {
        nanos += Duration.ofSeconds(secondsLater).toNanos();
        return unanswered.sendAgain(progress);
    }
}
