package io.ratiskv.jepsen.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds free loopback ports. They are below the kernel's ephemeral range (from 32768 on Linux), so that no outgoing
 * connection can take the port of a member that is temporarily down.
 */
public final class Ports {
    /** The properties narrow the range on a machine that is shared with other programs. */
    private static final int LOWEST = Integer.getInteger("jepsen.lowest-port", 10_240);

    private static final int HIGHEST = Integer.getInteger("jepsen.highest-port", 32_000);
    private static final int TRIES_MAX = 10_000;

    /**
     * The maximum number of concurrent test JVMs. Each has its own range, because a port that is free now may be
     * reserved for another's member.
     */
    private static final int FORKS = 2;

    /** This JVM's number, from 1, or 0 if it is the only one. */
    private static final int FORK = Integer.parseInt(System.getProperty("jepsen.fork", "0"));

    /** Where ports are looked for: {@code lowest} and those above, without {@code end}. */
    record Slice(int lowest, int end) {
        static Slice of(int fork) {
            if (fork == 0) {
                return new Slice(LOWEST, HIGHEST);
            }
            int size = (HIGHEST - LOWEST) / FORKS;
            int lowest = LOWEST + (fork - 1) % FORKS * size;
            return new Slice(lowest, lowest + size);
        }
    }

    /** The latest results, whose servers may not listen yet. Few, because the range may be narrow. */
    private static final Deque<Integer> RECENT = new ArrayDeque<>();

    private static final int RECENT_MAX = 32;

    private Ports() {}

    /** Returns distinct ports that were free a moment ago. */
    public static synchronized List<Integer> free(int count) {
        Slice slice = Slice.of(FORK);
        Set<Integer> ports = new HashSet<>();
        for (int tries = 0; ports.size() < count; tries++) {
            if (tries == TRIES_MAX) {
                throw new IllegalStateException(
                        "no " + count + " free loopback ports found in " + TRIES_MAX + " tries");
            }
            int port = ThreadLocalRandom.current().nextInt(slice.lowest(), slice.end());
            if (!RECENT.contains(port) && isFree(port)) {
                ports.add(port);
                RECENT.add(port);
                if (RECENT.size() > RECENT_MAX) {
                    RECENT.remove();
                }
            }
        }
        return new ArrayList<>(ports);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (java.net.BindException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
