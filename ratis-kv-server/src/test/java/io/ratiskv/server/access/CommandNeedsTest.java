package io.ratiskv.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.Grant.Verb;
import io.ratiskv.server.command.Command;
import org.junit.jupiter.api.Test;

class CommandNeedsTest {
    @Test
    void forwarding_dropped_messages_to_another_queue_requires_permission_to_read_them() throws Exception {
        Command define =
                TextFormat.parse("queue { define { name: 'orders' dead_letter_queue: 'mine' } }", Command.class);

        assertThat(CommandNeeds.of(define, StateFacts.UNKNOWN).all())
                .extracting(Need::verb)
                .containsExactly(Verb.MANAGE, Verb.MANAGE, Verb.RECEIVE);
    }
}
