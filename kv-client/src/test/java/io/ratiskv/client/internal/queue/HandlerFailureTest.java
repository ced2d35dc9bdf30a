package io.ratiskv.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HandlerFailureTest {
    @Test
    void the_reason_of_an_exception_with_cyclic_causes_lists_each_cause_once() {
        Exception first = new Exception("first");
        first.initCause(new Exception("second", first));
        assertThat(new HandlerFailure(first).reason())
                .isEqualTo("java.lang.Exception: first; caused by java.lang.Exception: second");
    }
}
