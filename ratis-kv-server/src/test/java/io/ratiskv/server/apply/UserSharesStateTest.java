package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.Requests.entry;
import static io.ratiskv.server.apply.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.command.Command;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that one user cannot exhaust a shared resource. */
class UserSharesStateTest {
    private static final int SHARE = SessionTable.SESSIONS_MAX / 2;

    @TempDir
    Path parent;

    private long index;

    @Test
    void a_user_may_open_half_of_all_sessions_and_they_end_when_the_user_is_removed() throws Exception {
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("db"), Requests.SMALL)) {
            apply(state, List.of(access("begin: true"), access("add_user { name: 'ann' }")));
            apply(state, List.of(access("add_user { name: 'bob' }")));
            long ann = state.access().permissions().idOf(Caller.certificate("ann"));
            long bob = state.access().permissions().idOf(Caller.certificate("bob"));
            List<Command> sessions = new ArrayList<>();
            for (int i = 0; i <= SHARE; i++) {
                sessions.add(as(ann, Requests.open("client-" + i, 1)));
            }
            List<Response> opened = apply(state, sessions);

            assertThat(opened.subList(0, SHARE)).allMatch(Response::hasOpenSession);
            assertThat(opened.get(SHARE).getError().getCode()).isEqualTo(ErrorCode.TOO_MANY_SESSIONS);
            assertThat(opened.get(SHARE).getError().getLimit()).isEqualTo(SHARE);
            assertThat(apply(state, List.of(as(bob, Requests.open("client", 1)))))
                    .allMatch(Response::hasOpenSession);

            apply(state, List.of(access("remove_user: 'ann'")));
            assertThat(state.figures().sessions()).isEqualTo(1);
            assertThat(apply(state, List.of(as(Permissions.MEMBER, put("k", "v")))))
                    .allMatch(Response::hasPut);
        }
    }

    @Test
    void the_leases_of_a_removed_user_last_until_they_expire() throws Exception {
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("db"), Requests.SMALL)) {
            apply(state, List.of(access("begin: true"), access("add_user { name: 'ann' }")));
            long ann = state.access().permissions().idOf(Caller.certificate("ann"));
            Command grant = TextFormat.parse("lease_grant { ttl_ms: 3600000 }", Command.class);
            apply(state, List.of(as(ann, grant), as(ann, grant), as(Permissions.MEMBER, grant)));
            apply(state, List.of(access("remove_user: 'ann'")));
            apply(state, List.of(as(Permissions.MEMBER, put("k", "v"))));

            assertThat(state.figures().leases()).isEqualTo(3);
        }
    }

    private List<Response> apply(ReplicatedState state, List<Command> commands) {
        return state.apply(1, ++index, entry(index, commands)).stream()
                .map(Requests::parse)
                .toList();
    }

    private static Command access(String change) throws TextFormat.ParseException {
        return TextFormat.parse("access { " + change + " } user: " + Permissions.MEMBER, Command.class);
    }

    private static Command as(long user, Command command) {
        return command.toBuilder().setUser(user).build();
    }
}
