package io.ratiskv.client.simulation;

import static io.ratiskv.client.simulation.SimulatedThread.MILLI;
import static io.ratiskv.client.simulation.SimulatedThread.SECOND;

import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.testing.MemberConversation;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Holds the simulation's members to a script that real members follow too. */
class SimulatedMemberTest {
    private final SimulatedThread time = new SimulatedThread(1);
    private final SimulatedCluster cluster = new SimulatedCluster(time, new SplittableRandom(1));

    @Test
    void simulated_members_follow_the_conversation() throws Exception {
        MemberConversation.playWith(new MemberConversation.Members() {
            private final Map<String, Inbox> connections = new HashMap<>();

            @Override
            public void send(String connection, String request) throws IOException {
                Inbox link = connections.computeIfAbsent(connection, Inbox::new);
                link.member.receive(link, TextFormat.parse(request, Request.class), time.now());
            }

            @Override
            public String receive(String connection) {
                Deque<Response> responses = connections.computeIfAbsent(connection, Inbox::new).responses;
                long end = time.now() + 10 * SECOND;
                while (responses.isEmpty() && time.now() < end) {
                    time.run(MILLI);
                }
                return responses.isEmpty() ? "nothing" : TextFormat.printer().printToString(responses.remove());
            }

            @Override
            public void isolateLeader() {
                cluster.leader().fail(SimulatedMember.Failure.CUT_OFF);
            }
        });
    }

    private final class Inbox implements ClientLink {
        final SimulatedMember member;
        final Deque<Response> responses = new ArrayDeque<>();

        Inbox(String name) {
            member = cluster.members.stream()
                    .filter(one -> (one == cluster.leader()) == name.equals("leader"))
                    .findFirst()
                    .orElseThrow();
        }

        @Override
        public void respond(Response response, Runnable handled) {
            responses.add(response);
        }

        @Override
        public void reset() {
            throw new AssertionError("the connection was reset");
        }

        @Override
        public boolean isOpen() {
            return true;
        }
    }
}
