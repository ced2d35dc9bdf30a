package io.ratiskv.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.WouldBeDenied;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.RequestNeeds;
import io.ratiskv.server.access.SomePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DryRunTest {
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

    private final Permissions permissions = SomePermissions.after("begin: true", "mode: PERMISSIVE");
    private final DryRun dryRun = new DryRun();

    private void reads(String user, long nowNanos) {
        dryRun.count(
                permissions,
                Caller.certificate(user),
                RequestNeeds.read(ByteString.copyFromUtf8("a"), ByteString.EMPTY),
                nowNanos);
    }

    @Test
    void a_search_for_the_waiters_of_a_lock_counts_with_the_permissions_of_its_anonymous_form() {
        Request.Builder search = Request.newBuilder();
        search.getRangeBuilder().getWaitersBuilder().setName(ByteString.copyFromUtf8("lock"));
        Request served = WaiterRequests.complete(search.build(), permissions, Caller.certificate("ann"));

        assertThat(served.getRange().getWaiters().getAnonymous()).isFalse();
        assertThat(WaiterRequests.withLeastNeeds(served).getRange().getWaiters().getAnonymous())
                .isTrue();
    }

    @Test
    void a_change_of_permissions_clears_the_report_without_a_further_request() {
        reads("ann", 0);
        Permissions changed = SomePermissions.after("begin: true", "mode: PERMISSIVE");

        assertThat(dryRun.report(permissions, 10, 0)).hasSize(1);
        assertThat(dryRun.report(changed, 10, 0)).isEmpty();
    }

    /** Else those who have been given a role, or are gone, would keep permissions from being required. */
    @Test
    void a_would_be_denial_expires_after_ten_minutes_without_a_request() {
        reads("ann", 0);
        reads("bob", 0);
        reads("bob", 6 * MINUTE);

        assertThat(dryRun.report(permissions, 10, 9 * MINUTE))
                .extracting(WouldBeDenied::getUser)
                .containsExactly("bob", "ann");
        assertThat(dryRun.report(permissions, 10, 11 * MINUTE))
                .extracting(WouldBeDenied::getUser)
                .containsExactly("bob");
        assertThat(dryRun.report(permissions, 10, 17 * MINUTE)).isEmpty();
    }
}
