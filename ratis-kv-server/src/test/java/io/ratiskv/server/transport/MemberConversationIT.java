package io.ratiskv.server.transport;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.Welcome;
import io.ratiskv.server.testing.EmbeddedCluster;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.testing.MemberConversation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keeps the script to which the client's simulation is held true to real members. */
class MemberConversationIT {
    private static final String[] NO_ELECTIONS = {"--raft.election-timeout-min=1m", "--raft.election-timeout-max=2m"};

    private final Map<String, RawClient> connections = new HashMap<>();

    @AfterEach
    void disconnect() throws IOException {
        for (RawClient connection : connections.values()) {
            connection.close();
        }
    }

    @Test
    void real_members_follow_the_conversation(@TempDir Path root) throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(root, 3, "--limits.default-deadline=1m")) {
            // n1 wins the first election and hands over to a member that does not soon step down without a majority.
            cluster.member(1).set(NO_ELECTIONS);
            cluster.member(2).set(NO_ELECTIONS);
            cluster.start().members().forEach(EmbeddedMember::awaitReady);
            cluster.member(0).restart(NO_ELECTIONS);
            cluster.members().forEach(EmbeddedMember::awaitReady);
            for (EmbeddedMember member : cluster.members()) {
                await().until(() -> welcomeOf(member).getTopology().getHasLeader()
                        && !welcomeOf(member).getTopology().getHistoryId().isEmpty());
            }

            MemberConversation.playWith(new RealMembers(cluster));
        }
    }

    private static Welcome welcomeOf(EmbeddedMember member) throws IOException {
        try (RawClient client = connect(member)) {
            return greet(client);
        }
    }

    private static Welcome greet(RawClient client) throws IOException {
        return client.ask(Request.newBuilder()
                        .setRequestId(1)
                        .setHello(RawClient.hello().clearClusterId()))
                .getWelcome();
    }

    private static RawClient connect(EmbeddedMember member) throws IOException {
        return new RawClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), member.clientPort()));
    }

    private final class RealMembers implements MemberConversation.Members {
        private final EmbeddedMember leader;
        private final List<EmbeddedMember> followers;
        private Request last = Request.getDefaultInstance();
        private boolean isolated;

        RealMembers(EmbeddedCluster cluster) throws IOException {
            String id = welcomeOf(cluster.member(0)).getLeader().getMemberId();
            leader = cluster.members().stream()
                    .filter(member -> member.id().equals(id))
                    .findAny()
                    .orElseThrow();
            followers = cluster.members().stream()
                    .filter(member -> !member.id().equals(id))
                    .toList();
        }

        @Override
        public void send(String connection, String request) throws IOException {
            last = TextFormat.parse(request, Request.class);
            connection(connection).send(last.toBuilder());
        }

        @Override
        public String receive(String connection) throws IOException {
            Response response = connection(connection).receive();
            if (reportsSilentMember(response)) {
                response = await().until(() -> askAgain(connection), again -> !reportsSilentMember(again));
            }
            return TextFormat.printer().printToString(response);
        }

        /** Members wait only a second for each other, and then leave it to the client to ask again. */
        private boolean reportsSilentMember(Response response) {
            return !isolated
                    && !Commands.isWrite(last)
                    && (response.getError().getCode() == ErrorCode.UNAVAILABLE
                            || !response.getTunnel().getObstacle().isEmpty());
        }

        private Response askAgain(String name) throws IOException {
            if (last.hasTunnel() && !last.getTunnel().getProbe()) {
                // The refusal of a tunnel closes the connection.
                connection(name).close();
                connections.remove(name);
                greet(connection(name));
            }
            return connection(name).ask(last.toBuilder());
        }

        private RawClient connection(String name) throws IOException {
            RawClient open = connections.get(name);
            if (open == null) {
                open = connect(name.equals("leader") ? leader : followers.get(0));
                connections.put(name, open);
            }
            return open;
        }

        @Override
        public void isolateLeader() throws IOException, InterruptedException {
            isolated = true;
            for (EmbeddedMember follower : followers) {
                follower.stop();
            }
        }
    }
}
