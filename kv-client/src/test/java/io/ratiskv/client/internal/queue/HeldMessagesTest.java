package io.ratiskv.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Consume;
import io.ratiskv.client.Message;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.internal.cluster.Taken;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HeldMessagesTest {
    @Test
    void a_redelivered_message_does_not_wait_for_its_batch_to_fill() {
        HeldMessages held = new HeldMessages(Consume.from("jobs").batch(4, Duration.ofMinutes(1)));
        ReceivedMessage again =
                new ReceivedMessage(Message.to("jobs"), 1, 1, 2, 0, "", 1, Optional.empty(), Optional.empty());
        held.update(new Taken(List.of(again), List.of(), false, Duration.ofMinutes(1)), 0, 0);
        assertThat(held.take(0)).containsExactly(again);
    }
}
