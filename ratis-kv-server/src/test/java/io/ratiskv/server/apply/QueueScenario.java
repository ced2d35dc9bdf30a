package io.ratiskv.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.DeliveredMessage;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.PeekRequest;
import io.ratiskv.protocol.PeekedMessage;
import io.ratiskv.protocol.QueueStatus;
import io.ratiskv.protocol.QueueStatusRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** One member's state with a manual log time and log format. */
abstract class QueueScenario {
    static final long LEASE = 1;
    static final long HOUR_MILLIS = 3_600_000;

    @TempDir
    Path parent;

    ReplicatedState state;
    int format = LogFormat.VERSION;
    long nowMillis;
    long wallMillis;
    long index;

    @BeforeEach
    void open() {
        state = ReplicatedState.open(parent.resolve("db"), Requests.SMALL);
    }

    @AfterEach
    void close() {
        state.close();
    }

    void reload() {
        state = Reloads.of(state, Requests.SMALL);
    }

    /** Applies one entry, and further ones for what it defers. The commands must all succeed. */
    void run(Command... commands) {
        assertThat(answers(commands)).noneMatch(Response::hasError);
    }

    List<Response> answers(Command... commands) {
        CommandBatch entry = Requests.entry(nowMillis, List.of(commands)).toBuilder()
                .setFormat(format)
                .setWallTimeMs(wallMillis)
                .build();
        List<Response> answers = Requests.applyAll(state, 1, index + 1, entry);
        index = state.applied().index();
        return answers;
    }

    /** Applies an empty entry so much later. */
    void pass(long millis) {
        nowMillis += millis;
        run();
    }

    /** Changes users, roles or the mode, given in the text format. */
    void access(String change) throws TextFormat.ParseException {
        run(TextFormat.parse("access { " + change + " } user: " + Permissions.MEMBER, Command.class));
    }

    Command as(String user, Command command) {
        return command.toBuilder()
                .setUser(state.access().permissions().idOf(Caller.certificate(user)))
                .build();
    }

    ErrorCode refusalOf(Command command) {
        return answers(command).get(0).getError().getCode();
    }

    /** Of the consumer's oldest delivery. */
    long token(long consumer) {
        return held(consumer).get(0).getToken();
    }

    List<Long> ids(String queue) {
        return peek(queue).stream().map(PeekedMessage::getId).toList();
    }

    List<DeliveredMessage> held(long consumer) {
        return state.queues()
                .take(TakeRequest.newBuilder().setConsumer(consumer).build())
                .getMessagesList();
    }

    List<PeekedMessage> peek(String queue) {
        return state.queues()
                .peek(PeekRequest.newBuilder().setQueue(queue).build(), nowMillis)
                .orElseThrow()
                .getMessagesList();
    }

    QueueStatus status(String queue) {
        return state.queues()
                .status(QueueStatusRequest.newBuilder().setQueue(queue).build(), nowMillis)
                .orElseThrow()
                .getStatus();
    }
}
