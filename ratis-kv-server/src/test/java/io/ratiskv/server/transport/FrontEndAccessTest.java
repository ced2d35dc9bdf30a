package io.ratiskv.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.AccessMode;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.StatusRequest;
import io.ratiskv.server.access.SomePermissions;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** How an endpoint treats a client that is not logged in, while connections themselves are not secured. */
class FrontEndAccessTest extends FrontEndStories {
    @Test
    void users_are_not_administered_over_a_connection_that_anybody_can_read() throws IOException {
        try (RawClient client = member.client()) {
            Error error = client.ask(
                            request(2).setAccess(AccessRequest.newBuilder().setMode(AccessMode.REQUIRED)))
                    .getError();

            assertThat(error.getCode()).isEqualTo(ErrorCode.UNAUTHENTICATED);
            assertThat(error.getField()).isEqualTo("tls");
        }
    }

    @Test
    void a_user_without_permissions_is_refused_every_request() throws IOException {
        member.access.permissions = SomePermissions.after("begin: true");
        try (RawClient client = member.client()) {
            for (Request.Builder request : new Request.Builder[] {
                RawClient.put(2, "a", 1), range(3), request(4).setStatus(StatusRequest.getDefaultInstance())
            }) {
                Error error = client.ask(request).getError();
                assertThat(error.getCode()).as(request.toString()).isEqualTo(ErrorCode.PERMISSION_DENIED);
                assertThat(error.getField()).isEqualTo("login");
            }
        }
    }

    @Test
    void writes_wait_until_a_new_cluster_has_its_first_user() throws IOException {
        member.access.beginning = true;
        try (RawClient client = member.client()) {
            Error error = client.ask(RawClient.put(2, "a", 1)).getError();

            assertThat(error.getCode()).isEqualTo(ErrorCode.UNAVAILABLE);
            assertThat(error.getRetryAfterMs()).isPositive();
        }
    }
}
