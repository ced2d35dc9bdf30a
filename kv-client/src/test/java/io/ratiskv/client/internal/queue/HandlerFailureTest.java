package io.ratiskv.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HandlerFailureTest {
    @Test
    void a_cycle_of_causes_has_a_reason() {
        Exception first = new Exception("first");
        first.initCause(new Exception("second", first));
        assertThat(new HandlerFailure(first).reason())
                .isEqualTo("java.lang.Exception: first; caused by java.lang.Exception: second");
    }
}
