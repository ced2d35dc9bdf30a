package io.ratiskv.server.explorer;

import io.ratiskv.server.explorer.Network.Kind;
import io.ratiskv.server.explorer.Network.Message;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;

/** What happens, for the rest of a round, to a member outside the healthy majority. */
enum PermanentFault {
    DEAD,
    /** Requests to it get no response, and it sends none. */
    FROZEN,
    RECEIVES_NOTHING,
    SENDS_NOTHING,
    /** Its own requests succeed. */
    PORT_BLOCKED,
    /** It responds to the requests of others. */
    CANNOT_CONNECT,
    HUNG_DISK,
    SLOW_DISK,
    FAILING_DISK,
    DAMAGED_LOG;

    /** Longer than any round. */
    static final long MILLIS = 3_600_000;

    void strike(Member member, Cluster cluster, Environment environment) throws IOException, InterruptedException {
        String name = member.name();
        environment.schedule().note(name + " from now on: " + this);
        environment.counts().add("permanent faults: " + this);
        Predicate<Message> from = message -> message.from().equals(name);
        Predicate<Message> to = message -> message.to().equals(name);
        Predicate<Message> request = message -> message.kind() != Kind.RESPONSE;
        Network network = environment.network();
        Disks disks = environment.disks();
        // A lost message blocks a thread of its receiver, so messages to the healthy members are refused instead.
        switch (this) {
            case DEAD -> cluster.crash(List.of(name));
            case FROZEN -> {
                network.disturb(to, Network.Effect.LOST, MILLIS);
                network.disturb(from, Network.Effect.REFUSED, MILLIS);
            }
            case RECEIVES_NOTHING -> network.disturb(to, Network.Effect.LOST, MILLIS);
            case SENDS_NOTHING -> network.disturb(from, Network.Effect.REFUSED, MILLIS);
            case PORT_BLOCKED -> network.disturb(to.and(request), Network.Effect.REFUSED, MILLIS);
            case CANNOT_CONNECT -> network.disturb(from.and(request), Network.Effect.REFUSED, MILLIS);
            case HUNG_DISK -> disks.disturb(name, file -> true, Disks.Effect.HANGS, MILLIS);
            case SLOW_DISK -> disks.disturb(name, file -> true, Disks.Effect.SLOW, MILLIS);
            case FAILING_DISK -> disks.disturb(name, file -> true, Disks.Effect.FAILS, MILLIS);
            case DAMAGED_LOG ->
                disks.damageLog(
                        name,
                        member.division()
                                .getRaftStorage()
                                .getStorageDir()
                                .getCurrentDir()
                                .toPath());
        }
    }
}
