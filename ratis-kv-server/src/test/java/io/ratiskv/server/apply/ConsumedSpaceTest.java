package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.change;
import static io.ratiskv.server.apply.QueueRequests.commit;
import static io.ratiskv.server.apply.QueueRequests.consumer;
import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.grant;
import static io.ratiskv.server.apply.QueueRequests.send;
import static io.ratiskv.server.apply.QueueRequests.settle;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest.Kind;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.server.queue.OpenDeliveries;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the state reports about the space that acknowledgements free. */
class ConsumedSpaceTest extends QueueScenario {
    @Test
    void the_copies_of_a_message_share_its_body_and_only_the_last_one_frees_it() {
        for (String queue : List.of("a", "b")) {
            TopicBinding.Builder binding =
                    TopicBinding.newBuilder().setTopic("news").setQueue(queue);
            run(define(spec(queue)), change(QueueRequest.newBuilder().setBind(binding)));
        }
        SendRequest.Builder message =
                SendRequest.newBuilder().setTopic("news").setBody(ByteString.copyFrom(new byte[10_000]));
        int bytes = message.build().getSerializedSize();
        run(commit(send(message)), grant(LEASE, HOUR_MILLIS), consumer(1, "a", LEASE, 1));
        OpenDeliveries deliveries = state.queues().deliveries();
        long first = token(1);
        assertThat(deliveries.sizeOf(first)).contains(new OpenDeliveries.Size(bytes, true, 0));
        reload();
        deliveries = state.queues().deliveries();
        assertThat(deliveries.sizeOf(first)).contains(new OpenDeliveries.Size(bytes, true, 0));

        run(commit(settle(first, Kind.DONE, "")), consumer(2, "b", LEASE, 1));
        assertThat(deliveries.sizeOf(first)).isEmpty();
        assertThat(deliveries.sizeOf(token(2))).contains(new OpenDeliveries.Size(bytes, false, 0));
        assertThat(state.queues().deletedBytes()).isLessThan(bytes);

        run(commit(settle(token(2), Kind.DONE, "")));
        assertThat(state.queues().deletedBytes()).isGreaterThan(bytes);
    }
}
