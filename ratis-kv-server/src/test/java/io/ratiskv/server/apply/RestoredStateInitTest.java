package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.Requests.as;
import static io.ratiskv.server.apply.Requests.bytes;
import static io.ratiskv.server.apply.Requests.entry;
import static io.ratiskv.server.apply.Requests.parse;
import static io.ratiskv.server.apply.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Fence;
import io.ratiskv.protocol.LeaseGrantRequest;
import io.ratiskv.protocol.ProtectRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.RevokedCertificate;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.mvcc.ChangeQuery;
import io.ratiskv.server.mvcc.CompactedException;
import io.ratiskv.server.mvcc.HistoryPosition;
import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.mvcc.ReadView;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The state of an old cluster as the first state of a new one. */
class RestoredStateInitTest {
    private static final long FORWARD = 1_000;

    @TempDir
    Path parent;

    @Test
    void a_restore_keeps_the_keys_and_moves_the_revision_forward() {
        long old = oldCluster();
        StateCopy made = RestoredStateInit.make(parent.resolve("old"), parent.resolve("new"), Requests.SMALL, FORWARD);

        assertThat(made.position()).isEqualTo(RestoredStateInit.POSITION);
        assertThat(made.state().revision()).isEqualTo(old + FORWARD);
        assertThat(made.keys()).isEqualTo(3);
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("new"), Requests.SMALL)) {
            assertThat(value(state, "a")).isEqualTo("2");
            Response answer = parse(state.apply(1, 1, entry(put("a", "3"))).get(0));
            assertThat(answer.getPut().getRevision()).isGreaterThan(old + FORWARD);
        }
    }

    @Test
    void revisions_before_the_restore_are_reported_as_compacted_to_reads_and_watches() {
        long old = oldCluster();
        RestoredStateInit.make(parent.resolve("old"), parent.resolve("new"), Requests.SMALL, FORWARD);
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("new"), Requests.SMALL)) {
            assertThatThrownBy(() -> state.readAt(old)).isInstanceOf(CompactedException.class);
            ChangeQuery all = new ChangeQuery(KeyInterval.of(new byte[] {0}, new byte[] {0}), true, true, false, false);
            for (long delivered : new long[] {1, old - 1, old, old + FORWARD - 1}) {
                assertThatThrownBy(() ->
                                state.changes().read(all, HistoryPosition.after(delivered), state.revision(), 1_000))
                        .as("a watch that got everything up to revision %d", delivered)
                        .isInstanceOf(CompactedException.class);
            }
            while (state.scrub(1)) {
                // What was compacted is freed, and nothing else.
            }
            assertThat(value(state, "a")).isEqualTo("2");
            assertThat(value(state, "p/a")).isEqualTo("leased");
        }
    }

    @Test
    void sessions_are_gone_and_their_ids_are_never_given_out_again() {
        oldCluster();
        RestoredStateInit.make(parent.resolve("old"), parent.resolve("new"), Requests.SMALL, FORWARD);
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("new"), Requests.SMALL)) {
            // The old cluster had applied it and stored the response; it had also opened sessions after the backup.
            for (long session = 1; session < 4; session++) {
                Response answer = parse(state.apply(1, session, entry(as(session, 1, 1, 1, put("a", "again"))))
                        .get(0));
                assertThat(answer.getError().getCode()).isEqualTo(ErrorCode.SESSION_NOT_FOUND);
            }
            assertThat(value(state, "a")).isEqualTo("2");
            Response opened =
                    parse(state.apply(1, 9, entry(Requests.open("client", 5))).get(0));
            assertThat(opened.getOpenSession().getSessionId()).isGreaterThan(1_000_000);
        }
    }

    @Test
    void leases_continue_with_the_time_they_had_left_and_their_ids_are_not_given_out_again() {
        oldCluster();
        RestoredStateInit.make(parent.resolve("old"), parent.resolve("new"), Requests.SMALL, FORWARD);
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("new"), Requests.SMALL)) {
            Response granted = parse(state.apply(1, 1, entry(grant(0, 9_000))).get(0));
            assertThat(state.nextLeaseDeadlineMillis()).isEqualTo(5_000);
            assertThat(granted.getLeaseGrant().getId()).isGreaterThan((1L << 32) + 1_000_000);
            state.apply(1, 2, entry(6_000, List.of()));
            assertThat(value(state, "p/a")).isNull();
        }
    }

    @Test
    void without_users_and_roles_revoked_certificates_stay_revoked() throws Exception {
        byte[] fingerprint = new byte[32];
        Command revoke = Command.newBuilder()
                .setUser(Permissions.MEMBER)
                .setAccess(AccessRequest.newBuilder()
                        .setRevokeCertificate(
                                RevokedCertificate.newBuilder().setFingerprint(ByteString.copyFrom(fingerprint))))
                .build();
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("old"), Requests.SMALL)) {
            Command begin = TextFormat.parse("access { begin: true } user: " + Permissions.MEMBER, Command.class);
            Command ofUser = TextFormat.parse(
                    "access { revoke_user_certificates { user: 'ann' issued_until_ms: 7 } } user: "
                            + Permissions.MEMBER,
                    Command.class);
            assertThat(state.apply(1, 1, entry(begin, revoke, ofUser)))
                    .allMatch(answer -> parse(answer).hasAccess());
        }
        RestoredStateInit.make(
                parent.resolve("old"),
                parent.resolve("new"),
                Requests.SMALL,
                FORWARD,
                "old",
                Set.of(RestoredStateInit.Option.RESET_ACCESS));
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("new"), Requests.SMALL)) {
            assertThat(state.access().permissions().areRequired()).isFalse();
            assertThat(state.access().permissions().isRevoked(fingerprint)).isTrue();
            assertThat(state.access().permissions().isRevoked("ann", ByteString.EMPTY, 7))
                    .isTrue();
            assertThat(state.access().permissions().isRevoked("ann", ByteString.EMPTY, 8))
                    .isFalse();
        }
    }

    @Test
    void a_protected_range_rejects_fencing_tokens_of_the_old_cluster() {
        long old = oldCluster();
        RestoredStateInit.make(parent.resolve("old"), parent.resolve("new"), Requests.SMALL, FORWARD);
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("new"), Requests.SMALL)) {
            // One that was given out after the backup, and so is newer than all that the backup knows.
            Response late = parse(state.apply(1, 1, entry(fenced(old + 20, put("p/a", "late"))))
                    .get(0));
            assertThat(late.getError().getCode()).isEqualTo(ErrorCode.FENCE_STALE);
            state.apply(1, 2, entry(grant(9, 5_000), leased("lock/9", 9)));
            Response rewritten = parse(state.apply(1, 3, entry(fenced(state.revision(), put("p/a", "new"))))
                    .get(0));
            assertThat(rewritten.hasPut()).isTrue();
        }
    }

    @Test
    void restoring_two_copies_of_a_store_produces_identical_rows() {
        oldCluster();
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("old"), Requests.SMALL)) {
            state.checkpoint(parent.resolve("other"));
        }
        StateCopy one = RestoredStateInit.make(parent.resolve("old"), parent.resolve("new1"), Requests.SMALL, FORWARD);
        StateCopy two =
                RestoredStateInit.make(parent.resolve("other"), parent.resolve("new2"), Requests.SMALL, FORWARD);

        assertThat(one).isEqualTo(two);
        assertThat(StoreRows.of(parent.resolve("new1"))).isEqualTo(StoreRows.of(parent.resolve("new2")));
    }

    @Test
    void inspect_reports_the_summary_and_the_key_count_of_a_store() {
        oldCluster();
        StateCopy found = RestoredStateInit.inspect(parent.resolve("old"), Requests.SMALL);
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("old"), Requests.SMALL)) {
            assertThat(found).isEqualTo(new StateCopy(state.summary(), 3));
        }
    }

    /** Returns its revision. */
    private long oldCluster() {
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("old"), Requests.SMALL)) {
            state.apply(3, 0, entry(Requests.open("client", 5), put("a", "1"), put("gone", "1")));
            state.apply(3, 1, entry(as(1, 1, 1, 1, put("a", "2"))));
            state.apply(3, 2, entry(protect("p", "q"), grant(0, 5_000)));
            long lease = (1L << 32);
            state.apply(
                    3,
                    3,
                    entry(
                            leased("lock/100000000", lease),
                            fenced(5, leased("p/a", lease)),
                            Command.newBuilder()
                                    .setDeleteRange(
                                            DeleteRangeRequest.newBuilder().setKey(bytes("lock/100000000")))
                                    .build(),
                            put("z", "1"),
                            Command.newBuilder()
                                    .setDeleteRange(
                                            DeleteRangeRequest.newBuilder().setKey(bytes("gone")))
                                    .build()));
            assertThat(value(state, "p/a")).isEqualTo("leased");
            return state.revision();
        }
    }

    private static @Nullable String value(ReplicatedState state, String key) {
        try (ReadView view = state.readAt(0)) {
            var found = view.get(key.getBytes(StandardCharsets.UTF_8));
            return found == null ? null : new String(found.value(), StandardCharsets.UTF_8);
        }
    }

    private static Command grant(long id, long ttlMillis) {
        return Command.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setId(id).setTtlMs(ttlMillis))
                .build();
    }

    private static Command leased(String key, long lease) {
        return Command.newBuilder()
                .setPut(Requests.putRequest(key, "leased").toBuilder().setLease(lease))
                .build();
    }

    private static Command fenced(long token, Command command) {
        return command.toBuilder().addFences(Fence.newBuilder().setToken(token)).build();
    }

    private static Command protect(String key, String end) {
        return Command.newBuilder()
                .setProtect(ProtectRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)))
                .build();
    }
}
