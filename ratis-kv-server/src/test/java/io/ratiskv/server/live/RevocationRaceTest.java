package io.ratiskv.server.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.mvcc.KeyVersion;
import io.ratiskv.server.mvcc.ReadView;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many users lose their permission, one after the other, while others read. */
class RevocationRaceTest {
    private static final int USERS = 300;
    private static final byte[] KEY = {'a'};
    private static final Request READ = Request.newBuilder()
            .setRange(RangeRequest.newBuilder().setKey(ByteString.copyFrom(KEY)))
            .build();

    @TempDir
    Path directory;

    private final AtomicBoolean hasRead = new AtomicBoolean();
    private long index;

    /** The key holds how many users have lost the permission by then. */
    @Test
    void a_user_cannot_read_what_was_written_after_the_permission_was_revoked() throws Exception {
        ExecutorService readers = Executors.newFixedThreadPool(2);
        AtomicBoolean over = new AtomicBoolean();
        try (ReplicatedState state = ReplicatedState.open(directory.resolve("db"), StateLimits.defaults())) {
            apply(state, "access { begin: true }", "put { key: 'a' value: '0' }");
            apply(state, "access { grant { role: 'a' grants { verb: READ key: 'a' } } }");
            for (int i = 0; i < USERS; i++) {
                apply(state, "access { add_user { name: 'u" + i + "' roles: 'a' } }");
            }
            Future<Integer> one = readers.submit(() -> read(state, over, new Random(1)));
            Future<Integer> other = readers.submit(() -> read(state, over, new Random(2)));
            await().until(() -> hasRead.get() || one.isDone() || other.isDone());
            for (int i = 0; i < USERS; i++) {
                apply(
                        state,
                        "access { remove_roles { user: 'u" + i + "' roles: 'a' } }",
                        "put { key: 'a' value: '" + (i + 1) + "' }");
            }
            over.set(true);

            assertThat(one.get() + other.get()).as("reads that were allowed").isPositive();
        } finally {
            over.set(true);
            readers.shutdown();
        }
    }

    /** As the read service does: a view first, then the question whether the caller may have it. */
    private int read(ReplicatedState state, AtomicBoolean over, Random random) {
        int allowed = 0;
        while (!over.get()) {
            int user = random.nextInt(USERS);
            try (ReadView view = state.readAt(0)) {
                KeyVersion read = view.get(KEY);
                if (read != null && state.access().refusal(Caller.certificate("u" + user), READ) == null) {
                    assertThat(Integer.parseInt(StandardCharsets.US_ASCII
                                    .decode(read.valueBuffer())
                                    .toString()))
                            .as("revocations seen by user %d, who was not refused", user)
                            .isLessThanOrEqualTo(user);
                    allowed++;
                    hasRead.set(true);
                }
            }
        }
        return allowed;
    }

    private void apply(ReplicatedState state, String... commands) throws TextFormat.ParseException {
        CommandBatch.Builder batch = CommandBatch.newBuilder().setFormat(LogFormat.VERSION);
        for (String command : commands) {
            batch.addCommands(TextFormat.parse("user: 1 " + command, Command.class));
        }
        state.apply(1, index++, batch.build());
    }
}
