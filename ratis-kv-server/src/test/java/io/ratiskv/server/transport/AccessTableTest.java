package io.ratiskv.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks who may send which request against the table in {@code requests.txt}. Each line has a request in protobuf's
 * text format, an arrow, and the results for an anonymous client, a user without roles, a user with full access to key
 * k and queue q, an administrator and a member. A result is {@code ok} or the missing permission. Lines that differ are
 * printed with their actual results.
 */
class AccessTableTest {
    private static final Path TABLE = Path.of("src", "test", "resources", "access", "requests.txt");
    private static final String ARROW = " -> ";

    private static final List<Caller> CALLERS = List.of(
            Caller.NOBODY,
            Caller.certificate("stranger"),
            Caller.password("user"),
            Caller.certificate("admin"),
            Caller.member("n1"));

    @TempDir
    Path directory;

    private ReplicatedState state;
    private long index;

    @BeforeEach
    void open() throws IOException {
        state = ReplicatedState.open(directory.resolve("db"), StateLimits.defaults());
        Caller member = Caller.member("n1");
        assertThat(answer(member, "access { begin: true }")).isEqualTo("ok");
        for (String change : List.of(
                "add_user { name: 'stranger' }",
                "grant { role: 'own' grants { verb: READ key: 'k' } grants { verb: WRITE key: 'k' }"
                        + " grants { verb: SEND key: 'q' } grants { verb: RECEIVE key: 'q' } grants { verb: MANAGE key: 'q' } }",
                "add_user { name: 'user' roles: 'own' }")) {
            assertThat(answer(member, "access { " + change + " }")).isEqualTo("ok");
        }
        for (String request : List.of(
                "queue { define { name: 'q' } }",
                "lease_grant { id: 1 ttl_ms: 60000 }",
                "consumer { id: 1 queue: 'q' lease: 1 prefetch: 1 }",
                "txn { success { send { queue: 'q' } } }")) {
            assertThat(answer(member, request)).as(request).isEqualTo("ok");
        }
    }

    @AfterEach
    void close() {
        state.close();
    }

    @Test
    void every_request_type_is_authorized_as_the_access_table_specifies() throws IOException {
        List<String> expected = Files.readAllLines(TABLE).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
        List<String> actual = new ArrayList<>();
        Set<Request.BodyCase> kinds = EnumSet.allOf(Request.BodyCase.class);
        for (String line : expected) {
            String request = line.substring(0, line.indexOf(ARROW));
            kinds.remove(parse(request).getBodyCase());
            actual.add(request
                    + ARROW
                    + String.join(
                            " | ",
                            CALLERS.stream()
                                    .map(caller -> answer(caller, request))
                                    .toList()));
        }

        assertThat(String.join("\n", actual)).isEqualTo(String.join("\n", expected));
        assertThat(kinds).as("kinds of requests without a line").containsOnly(Request.BodyCase.BODY_NOT_SET);
    }

    /** Returns {@code ok} for any response other than a denial. */
    private String answer(Caller caller, String text) {
        Request request = parse(text);
        Error refusal = Commands.isWrite(request)
                ? apply(caller, request)
                : state.access().refusal(caller, request);
        return refusal == null || refusal.getCode() != ErrorCode.PERMISSION_DENIED
                ? "ok"
                : refusal.getField()
                        + (refusal.getKey().isEmpty() ? "" : " " + TextFormat.escapeBytes(refusal.getKey()));
    }

    private @Nullable Error apply(Caller caller, Request request) {
        Command command = Commands.of(request, state.access().permissions().idOf(caller));
        byte[] answer = state.apply(
                        1,
                        index++,
                        CommandBatch.newBuilder()
                                .setFormat(LogFormat.VERSION)
                                .addCommands(command)
                                .build())
                .get(0);
        try {
            Response response = Response.parseFrom(answer);
            assertThat(response.getError().getCode()).as(request.toString()).isNotEqualTo(ErrorCode.INVALID_ARGUMENT);
            return response.hasError() ? response.getError() : null;
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private static Request parse(String text) {
        try {
            return TextFormat.parse(text, Request.class);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(text, e);
        }
    }
}
