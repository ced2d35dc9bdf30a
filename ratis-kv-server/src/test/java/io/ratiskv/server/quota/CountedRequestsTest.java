package io.ratiskv.server.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.TxnRequest;
import org.junit.jupiter.api.Test;

class CountedRequestsTest {
    @Test
    void the_empty_transaction_that_confirms_responses_is_exempt_but_one_that_compares_is_not() {
        Request.Builder request = Request.newBuilder().setTxn(TxnRequest.getDefaultInstance());
        assertThat(CountedRequests.isCounted(request.build())).isFalse();

        request.getTxnBuilder().addCompareBuilder();
        assertThat(CountedRequests.isCounted(request.build())).isTrue();
    }
}
