package io.ratiskv.server.live;

import static io.ratiskv.server.live.WatchedState.LIMITS;
import static io.ratiskv.server.live.WatchedState.key;
import static io.ratiskv.server.live.WatchedState.put;
import static io.ratiskv.server.live.WatchedState.range;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.live.WatchedState.Client;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who may watch what, in the order in which things happened. */
class WatchAccessTest {
    private static final Command REVOKE = access("remove_roles { user: 'ann' roles: 'a' }");
    private static final Command GIVE_BACK = access("add_roles { user: 'ann' roles: 'a' }");

    private final WatchedState member = new WatchedState(LIMITS);

    /** Ann may read everything that begins with a. */
    @BeforeEach
    void begin() {
        member.apply(
                access("begin: true"),
                access("grant { role: 'a' grants { verb: READ key: 'a' range_end: 'b' } }"),
                access("add_user { name: 'ann' roles: 'a' }"));
    }

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void a_watch_gets_the_events_before_its_permission_is_revoked_and_none_after() {
        ReceivedEvents own = open(range("a", "b"), "ann");
        ReceivedEvents other = open(range("a", "b"), "admin");

        member.apply(write("a", "1"), REVOKE, write("a", "2"), GIVE_BACK, write("a", "3"));
        member.run();

        assertThat(own.words()).isEqualTo("CREATED 1 | EVENTS 2: put a=1");
        assertThat(refusal(own).code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(refusal(own).field()).isEqualTo("read");
        assertThat(refusal(own).key().toStringUtf8()).isEqualTo("a");
        assertThat(other.refusal).isNull();
        assertThat(other.words()).contains("put a=2").contains("put a=3");
    }

    @Test
    void a_watch_on_a_range_that_is_not_fully_granted_is_refused() {
        ReceivedEvents wide = open(range("a", "c"), "ann");

        assertThat(wide.words()).isEmpty();
        assertThat(refusal(wide).key().toStringUtf8()).isEqualTo("b");
        assertThat(refusal(open(key("a"), "stranger")).code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
    }

    @Test
    void a_watch_that_is_behind_reads_no_history_after_its_user_lost_the_permission() {
        Client client = client("ann");
        ReceivedEvents behind = member.open(key("a"), client);
        client.stall();
        member.apply(write("a", "1"));
        member.run();
        member.apply(REVOKE, write("a", "2"));
        member.run();
        client.resume();
        member.run();

        assertThat(behind.words()).isEqualTo("CREATED 1");
        assertThat(refusal(behind).code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
    }

    @Test
    void a_watch_survives_a_store_reload_and_still_ends_when_its_permission_is_revoked() {
        ReceivedEvents own = open(key("a"), "ann");
        member.reopen(() -> {});
        assertThat(own.ended).isFalse();
        member.apply(REVOKE);
        member.run();

        assertThat(refusal(own).code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
    }

    @Test
    void permissive_mode_allows_all_watches_and_requiring_permissions_ends_unauthorized_ones() {
        member.apply(access("mode: PERMISSIVE"));
        ReceivedEvents nobody = member.open(key("z"));
        ReceivedEvents ann = open(key("a"), "ann");
        member.apply(put("z", "1"), access("mode: REQUIRED"));
        member.run();

        assertThat(nobody.words()).isEqualTo("CREATED 1 | EVENTS 2: put z=1");
        assertThat(refusal(nobody).field()).isEqualTo("login");
        assertThat(ann.ended).isFalse();
    }

    @Test
    void a_client_that_lost_a_watch_reopens_it_when_everything_is_permitted_and_loses_it_again() {
        member.apply(REVOKE, write("a", "1"));
        member.run();
        ReceivedEvents refused = open(key("a"), "ann");
        member.apply(access("mode: PERMISSIVE"));
        member.run();
        ReceivedEvents again = open(key("a").setStartRevision(2), "ann");
        member.apply(write("a", "2"), access("mode: REQUIRED"), write("a", "3"));
        member.run();

        assertThat(refusal(refused).code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(again.words()).contains("put a=1").contains("put a=2").doesNotContain("put a=3");
        assertThat(refusal(again).code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
    }

    private ReceivedEvents open(WatchRequest.Builder request, String user) {
        return member.open(request, client(user));
    }

    private static Client client(String user) {
        Client client = new Client();
        client.caller = Caller.certificate(user);
        return client;
    }

    private static Refusal refusal(ReceivedEvents watch) {
        return requireNonNull(watch.refusal);
    }

    private static Command write(String key, String value) {
        return put(key, value).toBuilder().setUser(Permissions.MEMBER).build();
    }

    private static Command access(String change) {
        try {
            return TextFormat.parse("user: 1 access { " + change + " }", Command.class);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(change, e);
        }
    }
}
