package io.ratiskv.server.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.server.ServerParts;
import org.junit.jupiter.api.Test;

class SabotagesTest {
    @Test
    void an_unknown_sabotage_name_is_refused_with_the_valid_names() {
        assertThatThrownBy(() -> Sabotages.named("no-such"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("ratis-read")
                .hasMessageContaining("'no-such'");
    }

    @Test
    void each_lookup_of_a_sabotage_creates_new_parts() {
        ServerParts first = Sabotages.named("later-answer");
        assertThat(first).isNotSameAs(ServerParts.STANDARD);
        assertThat(Sabotages.named("later-answer").raft()).isNotSameAs(first.raft());
    }
}
