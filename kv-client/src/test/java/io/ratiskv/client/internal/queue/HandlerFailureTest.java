package io.ratiskv.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.TlsException;
import io.ratiskv.client.internal.support.Refusals;
import org.junit.jupiter.api.Test;

class HandlerFailureTest {
    private final Object client = new Object();

    @Test
    void a_failing_token_supplier_is_not_blamed_on_the_message() {
        PermissionDeniedException denied = new PermissionDeniedException("no token", null);

        assertThat(new HandlerFailure(denied).transientError(client)).isEmpty();
        assertThat(new HandlerFailure(denied.initDetail(Refusals.TOKEN_SUPPLIER)).transientError(client))
                .isPresent();
    }

    @Test
    void an_expired_certificate_is_not_blamed_on_the_message() {
        assertThat(new HandlerFailure(new TlsException("expired")).transientError(client))
                .isPresent();
    }

    @Test
    void the_reason_of_an_exception_with_cyclic_causes_lists_each_cause_once() {
        Exception first = new Exception("first");
        first.initCause(new Exception("second", first));
        assertThat(new HandlerFailure(first).reason())
                .isEqualTo("java.lang.Exception: first; caused by java.lang.Exception: second");
    }
}
