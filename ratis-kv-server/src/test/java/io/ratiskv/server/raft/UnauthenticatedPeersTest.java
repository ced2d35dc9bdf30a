package io.ratiskv.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

final class UnauthenticatedPeersTest {
    private final UnauthenticatedPeers unknown = new UnauthenticatedPeers();

    @Test
    void unauthenticated_connections_to_the_raft_port_are_limited_and_the_oldest_is_evicted() {
        EmbeddedChannel member = entered();
        unknown.leave(member);
        List<EmbeddedChannel> peers = Stream.generate(this::entered)
                .limit(UnauthenticatedPeers.MAX + 2)
                .toList();

        assertThat(peers.stream().filter(one -> !one.isOpen())).containsExactlyElementsOf(peers.subList(0, 2));
        assertThat(member.isOpen()).isTrue();
    }

    private EmbeddedChannel entered() {
        EmbeddedChannel channel = new EmbeddedChannel();
        unknown.enter(channel);
        return channel;
    }
}
