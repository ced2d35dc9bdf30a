package io.ratiskv.server.fakes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Free loopback ports for members of tests. They lie below the kernel's ephemeral range, so that no outgoing connection
 * takes one before its member does; below those of the tests of other modules, and of a cluster that somebody started;
 * and a file lock reserves each against the other JVMs that run tests, even while its member is down.
 */
public final class FreePorts {
    private static final int LOWEST = 4_000;
    private static final int TRIES_MAX = 10_000;

    /** So many above a member's client port is its default HTTP port: nothing else is to be there. */
    static final int HTTP_ABOVE = 200;

    private static final int BLOCKS = 2;

    /** Ports of one JVM: blocks of {@link #HTTP_ABOVE}, of which every other one is left to HTTP. */
    static final int SLICE = BLOCKS * 2 * HTTP_ABOVE;

    /** JVMs that run tests at the same time, at most. */
    static final int FORKS = 3;

    /** Which of them this is, from 1; 0: not set, and the last slice is as good as any. */
    private static final int FORK = Integer.parseInt(System.getProperty("server.fork", "0"));

    /** One byte for each port. Modules that are tested in parallel use the same fork numbers. */
    private static final Path RESERVATIONS =
            Path.of(System.getProperty("java.io.tmpdir"), "ratis-kv-test-ports-" + System.getProperty("user.name"));

    /** Reservations of the ports that were handed out last; a member may not be listening yet. */
    private static final Deque<FileLock> RECENT = new ArrayDeque<>();

    private static FileChannel reservations;

    private static final int RECENT_MAX = 60;

    private FreePorts() {}

    /** Ports that nobody listened on a moment ago, and that were not handed out lately. */
    public static synchronized List<Integer> free(int count) {
        List<Integer> ports = new ArrayList<>();
        for (int tries = 0; ports.size() < count; tries++) {
            if (tries == TRIES_MAX) {
                throw new IllegalStateException("no " + count + " free loopback ports in " + TRIES_MAX + " tries");
            }
            int port = any(FORK);
            if (RECENT.stream().noneMatch(lock -> lock.position() == port) && isFree(port) && reserve(port)) {
                ports.add(port);
            }
        }
        return ports;
    }

    public static int free() {
        return free(1).get(0);
    }

    static int any(int fork) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int slice = LOWEST + Math.floorMod(fork - 1, FORKS) * SLICE;
        return slice + random.nextInt(BLOCKS) * 2 * HTTP_ABOVE + random.nextInt(HTTP_ABOVE);
    }

    private static boolean reserve(int port) {
        try {
            if (reservations == null) {
                // Never closed, which would release all reservations.
                reservations = FileChannel.open(RESERVATIONS, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            }
            FileLock lock = reservations.tryLock(port, 1, false);
            if (lock == null) {
                return false;
            }
            RECENT.add(lock);
            if (RECENT.size() > RECENT_MAX) {
                RECENT.remove().release();
            }
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (BindException taken) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
