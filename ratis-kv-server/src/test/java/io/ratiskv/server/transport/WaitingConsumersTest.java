package io.ratiskv.server.transport;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.StatusRequest;
import io.ratiskv.protocol.TakeRequest;
import org.junit.jupiter.api.Test;

class WaitingConsumersTest extends FrontEndStories {
    @Test
    void a_stopping_member_fails_waiting_consumers_with_a_shutting_down_error() throws Exception {
        try (RawClient client = member.client()) {
            client.send(request(2).setTake(TakeRequest.newBuilder().setConsumer(7)));
            // Requests are dispatched in order.
            assertThat(client.ask(request(3).setStatus(StatusRequest.getDefaultInstance()))
                            .hasStatus())
                    .isTrue();
            Thread closing = new Thread(() -> member.frontEnd.close(TIMEOUT));
            closing.start();
            Response refused = client.receive();
            assertThat(refused.getRequestId()).isEqualTo(2);
            assertThat(refused.getError().getCode()).isEqualTo(ErrorCode.SHUTTING_DOWN);
            closing.join();
        }
    }
}
