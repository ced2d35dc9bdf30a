package io.ratiskv.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Reserves a block of loopback ports for one cluster. The first port stays open for as long as the cluster has the
 * block, so concurrent test runs never share a block, and a restarted member finds its ports free. All ports are below
 * the ephemeral port range.
 */
final class PortBlock implements AutoCloseable {
    private static final int LOWEST = 12_000;
    private static final int BLOCKS = 1_200;

    /** Three ports for each of five members, and the one that reserves the block. */
    private static final int SIZE = 16;

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final ServerSocket held;

    private PortBlock(ServerSocket held) {
        this.held = held;
    }

    /** @throws IllegalStateException if no block is free */
    static PortBlock take() {
        int start = ThreadLocalRandom.current().nextInt(BLOCKS);
        for (int i = 0; i < BLOCKS; i++) {
            int first = LOWEST + (start + i) % BLOCKS * SIZE;
            ServerSocket held = bind(first);
            if (held != null) {
                if (areFree(first + 1, first + SIZE)) {
                    return new PortBlock(held);
                }
                closed(held);
            }
        }
        throw new IllegalStateException("no " + SIZE + " free ports in a row between " + LOWEST + " and "
                + (LOWEST + BLOCKS * SIZE) + " on " + LOOPBACK);
    }

    /** The port with this number, from 0. */
    int port(int number) {
        return held.getLocalPort() + 1 + number;
    }

    @Override
    public void close() {
        closed(held);
    }

    private static boolean areFree(int from, int to) {
        for (int port = from; port < to; port++) {
            ServerSocket probe = bind(port);
            if (probe == null) {
                return false;
            }
            closed(probe);
        }
        return true;
    }

    private static @Nullable ServerSocket bind(int port) {
        try {
            ServerSocket socket = new ServerSocket();
            try {
                socket.bind(new InetSocketAddress(LOOPBACK, port), 1);
                return socket;
            } catch (IOException taken) {
                socket.close();
                return null;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void closed(ServerSocket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
