package io.ratiskv.client.fake;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** A host that never responds: the operating system accepts connections, and nothing reads from them. */
public final class SilentHost implements AutoCloseable {
    private final ServerSocket socket;
    private final List<Socket> fill = new ArrayList<>();

    private SilentHost(ServerSocket socket) {
        this.socket = socket;
    }

    public static SilentHost start() {
        return start(InetAddress.getLoopbackAddress(), 0, 100);
    }

    /** As a process that is stopped. */
    public static SilentHost start(InetAddress address, int port) {
        return start(address, port, 100);
    }

    /** Behaves like a host that is gone. Linux drops packets while the backlog of connections is full. */
    public static SilentHost dropping(InetAddress address, int port) {
        SilentHost host = start(address, port, 1);
        try {
            for (int i = 0; i < 2; i++) {
                host.fill.add(new Socket(address, host.socket.getLocalPort()));
            }
            return host;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static SilentHost start(InetAddress address, int port, int backlog) {
        try {
            return new SilentHost(new ServerSocket(port, backlog, address));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String address() {
        return socket.getInetAddress().getHostAddress() + ":" + socket.getLocalPort();
    }

    @Override
    public void close() {
        try {
            for (Socket connection : fill) {
                connection.close();
            }
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
