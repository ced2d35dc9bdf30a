package io.ratiskv.server.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.server.apply.StateCensus;
import io.ratiskv.server.command.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class IdleRewriteTest {
    @TempDir
    Path parent;

    private final IdleRewrite idle = new IdleRewrite();
    private final Random random = new Random(1);
    private long nowNanos;

    @Test
    void a_store_is_rewritten_once_when_much_was_freed_and_writes_have_paused() {
        try (SimulatedMember member = new SimulatedMember(parent, Duration.ZERO)) {
            member.apply("queue { define { name: 'jobs' } }");
            send(member, 8);
            member.apply("queue { purge: 'jobs' }");
            assertThat(rewrites(member, 0)).as("after little was freed").isZero();

            send(member, 32);
            member.apply("queue { purge: 'jobs' }");
            assertThat(rewrites(member, 4)).as("while writes continue").isZero();

            assertThat(rewrites(member, 0)).isEqualTo(1);
            assertThat(member.state().space().size().usedBytes()).isLessThan(17 << 20);
        }
    }

    private int rewrites(SimulatedMember member, int mebibytesPerCheck) {
        int rewrites = 0;
        for (int check = 0; check < 4; check++) {
            send(member, mebibytesPerCheck);
            await().until(() -> StateCensus.isAtRest(member.state()));
            nowNanos += IdleRewrite.IDLE_NANOS;
            rewrites += idle.runIfDue(member.state(), 1 << 30, nowNanos) ? 1 : 0;
        }
        return rewrites;
    }

    private void send(SimulatedMember member, int mebibytes) {
        byte[] body = new byte[1 << 19];
        for (int i = 0; i < 2 * mebibytes; i++) {
            random.nextBytes(body);
            Command.Builder send = Command.newBuilder();
            send.getCommitBuilder()
                    .addWritesBuilder()
                    .getSendBuilder()
                    .setQueue("jobs")
                    .setBody(ByteString.copyFrom(body));
            member.apply(List.of(send.build()));
        }
    }
}
