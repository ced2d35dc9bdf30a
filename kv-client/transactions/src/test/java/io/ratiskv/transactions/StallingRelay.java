package io.ratiskv.transactions;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Forwards TCP connections to a loopback port, and can make them hang without closing them. */
final class StallingRelay implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(StallingRelay.class.getName());

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Set<Socket> stalled = ConcurrentHashMap.newKeySet();

    StallingRelay(int targetPort) throws IOException {
        threads.execute(() -> accept(targetPort));
    }

    int port() {
        return listener.getLocalPort();
    }

    /** The connections that are open now lose all further data. New ones work. */
    void stall() {
        stalled.addAll(sockets);
    }

    private void accept(int targetPort) {
        try {
            while (!listener.isClosed()) {
                Socket client = listener.accept();
                sockets.add(client);
                Socket server = new Socket(InetAddress.getLoopbackAddress(), targetPort);
                sockets.add(server);
                threads.execute(() -> forward(client, server));
                threads.execute(() -> forward(server, client));
            }
        } catch (IOException e) {
            LOG.log(listener.isClosed() ? Level.DEBUG : Level.ERROR, "the relay accepts no more connections", e);
        }
    }

    private void forward(Socket from, Socket to) {
        byte[] buffer = new byte[8192];
        try (to) {
            InputStream in = from.getInputStream();
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                if (!stalled.contains(from)) {
                    to.getOutputStream().write(buffer, 0, length);
                }
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "a relayed connection has ended", e);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        threads.shutdown();
    }
}
