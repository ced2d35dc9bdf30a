package io.ratiskv.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

final class UnauthenticatedPeersTest {
    private final UnauthenticatedPeers unknown = new UnauthenticatedPeers();

    @Test
    void strangers_at_the_raft_port_are_few_and_the_oldest_makes_place() {
        EmbeddedChannel member = entered();
        unknown.leave(member);
        List<EmbeddedChannel> strangers = Stream.generate(this::entered)
                .limit(UnauthenticatedPeers.MAX + 2)
                .toList();

        assertThat(strangers.stream().filter(one -> !one.isOpen())).containsExactlyElementsOf(strangers.subList(0, 2));
        assertThat(member.isOpen()).isTrue();
    }

    private EmbeddedChannel entered() {
        EmbeddedChannel channel = new EmbeddedChannel();
        unknown.enter(channel);
        return channel;
    }
}
