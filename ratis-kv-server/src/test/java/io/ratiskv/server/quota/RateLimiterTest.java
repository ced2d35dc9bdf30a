package io.ratiskv.server.quota;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.QuotaErrors;
import io.ratiskv.protocol.Request;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.SomePermissions;
import io.ratiskv.server.consensus.Refusal;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RateLimiterTest {
    private static final Request PUT =
            Request.newBuilder().setPut(PutRequest.getDefaultInstance()).build();

    private final Permissions permissions = SomePermissions.after(
            "begin: true",
            "grant { role: 'team' grants { verb: OBSERVE } }",
            "add_user { name: 'ann' roles: 'team' }",
            "add_user { name: 'amy' roles: 'team' }",
            "add_user { name: 'bob' }",
            "add_roles { user: 'admin' roles: 'team' }",
            "set_quota { holder: ROLE name: 'team' resource: RATE limit: 10 }",
            "set_quota { holder: USER name: 'amy' resource: RATE limit: 4 }");
    private long nowNanos = -5;
    private final RateLimiter limiter = new RateLimiter(() -> nowNanos);

    @Test
    void a_refusal_states_when_the_next_request_is_accepted() {
        assertThat(accepted("ann", 10)).isEqualTo(10);

        Refusal refusal = requireNonNull(admit("ann", PUT));
        assertThat(refusal.code()).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(refusal.field()).isEqualTo(QuotaErrors.RATE);
        assertThat(refusal.message()).contains("role team");
        assertThat(refusal.retryAfterMs()).isEqualTo(100);
        assertThat(limiter.refused(permissions.quotas().all().get(1))).isEqualTo(1);

        nowNanos += TimeUnit.MILLISECONDS.toNanos(100);
        assertThat(accepted("ann", 5)).isEqualTo(1);
    }

    @Test
    void idle_time_saves_up_one_second_of_requests_at_most() {
        assertThat(accepted("ann", 20)).isEqualTo(10);
        nowNanos += TimeUnit.HOURS.toNanos(1);
        assertThat(accepted("ann", 20)).isEqualTo(10);
    }

    @Test
    void users_share_the_quota_of_their_role_and_refused_requests_take_nothing_of_it() {
        assertThat(accepted("amy", 20)).isEqualTo(4);
        assertThat(accepted("ann", 20)).isEqualTo(6);
    }

    @Test
    void a_delete_does_not_exempt_a_scan_in_the_same_transaction() throws Exception {
        String deleteAndRead = "txn { failure { delete_range { key: 'a' } } success { range { key: 'a' %s } } }";
        assertThat(accepted("ann", 20)).isEqualTo(10);

        assertThat(admit("ann", TextFormat.parse(deleteAndRead.formatted(""), Request.class)))
                .isNull();
        assertThat(admit("ann", TextFormat.parse(deleteAndRead.formatted("range_end: 'b'"), Request.class)))
                .isNotNull();
    }

    @Test
    void other_users_and_administrators_are_not_limited() {
        assertThat(accepted("ann", 20)).isEqualTo(10);
        assertThat(accepted("bob", 20)).isEqualTo(20);
        assertThat(accepted("admin", 20)).isEqualTo(20);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "delete_range {}",
                "lease_keep_alive {}",
                "lease_revoke {}",
                "take {}",
                "resolve {}",
                "queue { purge: 'q' }",
                "protect { remove: true }",
                "txn { compare {} success { delete_range {} } failure { range {} } }",
                "txn { success { settle { kind: EXTEND } } }",
                "txn { compare {} success { settle {} } success { put {} } }",
                "commit { writes { settle {} } writes { put {} } writes { send {} } }"
            })
    void deletes_keep_alives_and_acknowledgements_are_never_refused(String request) throws Exception {
        assertThat(accepted("ann", 11)).isEqualTo(10);
        assertThat(admit("ann", TextFormat.parse(request, Request.class))).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "range {}",
                "watch {}",
                "lease_grant {}",
                "queue { define {} }",
                "txn { success { range {} } }",
                "txn { success { delete_range {} } failure { txn { success { put {} } } } }",
                "txn { compare {} success { settle {} } failure { put {} } }",
                "commit { writes { settle { kind: EXTEND } } writes { send {} } }"
            })
    void other_requests_are_refused_even_beside_a_delete(String request) throws Exception {
        assertThat(accepted("ann", 11)).isEqualTo(10);
        assertThat(admit("ann", TextFormat.parse(request, Request.class))).isNotNull();
    }

    private long accepted(String user, int requests) {
        return IntStream.range(0, requests)
                .filter(i -> admit(user, PUT) == null)
                .count();
    }

    private @Nullable Refusal admit(String user, Request request) {
        return limiter.admit(permissions, Caller.certificate(user), request);
    }
}
