package io.ratiskv.server.testing;

import io.ratiskv.server.runtime.Stops;
import io.ratiskv.testing.Timeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The {@link EmbeddedMember}s that found one cluster. Each has its data in a subdirectory with its name. */
public record EmbeddedCluster(List<EmbeddedMember> members) implements AutoCloseable {
    /** Prepares the members n1, n2 and so on, with long election timeouts unless the settings have others. */
    public static EmbeddedCluster of(Path directory, int size, String... settings) {
        return numberedFrom(1, directory, size, settings);
    }

    /** As {@link #of}. With 0, each member's name has its index. */
    public static EmbeddedCluster numberedFrom(int first, Path directory, int size, String... settings) {
        EmbeddedCluster cluster = new EmbeddedCluster(IntStream.range(first, first + size)
                .mapToObj(i -> new EmbeddedMember("n" + i, directory.resolve("n" + i)))
                .toList());
        for (EmbeddedMember member : cluster.members) {
            if (size == 1) {
                member.set("--cluster.founder-wait=0s");
            }
            Timeouts.LONG_ELECTION_TIMEOUTS.forEach((key, value) -> member.set("--" + key + "=" + value));
            member.set("--cluster.peers=" + cluster.peers()).set(settings);
        }
        return cluster;
    }

    /** Starts all members, without waiting for a leader. */
    public EmbeddedCluster start() throws IOException, InterruptedException {
        for (EmbeddedMember member : members) {
            member.start();
        }
        return this;
    }

    /** Returns a member by its index, from 0. */
    public EmbeddedMember member(int index) {
        return members.get(index);
    }

    /** Returns the value of {@code cluster.peers}. */
    public String peers() {
        return members.stream().map(EmbeddedMember::peer).collect(Collectors.joining(","));
    }

    /** Returns the client addresses, separated by commas. */
    public String endpoints() {
        return members.stream().map(EmbeddedMember::endpoint).collect(Collectors.joining(","));
    }

    @Override
    public void close() throws IOException, InterruptedException {
        Stops stops = new Stops();
        members.forEach(member -> stops.push(member::close));
        stops.close();
    }
}
