package io.ratiskv.client.fake;

import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LeaderHint;
import io.ratiskv.protocol.Member;
import io.ratiskv.protocol.Protocol;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.protocol.Topology;
import io.ratiskv.protocol.TunnelResponse;
import io.ratiskv.protocol.Welcome;
import io.ratiskv.protocol.tls.CertificateNames;
import io.ratiskv.protocol.tls.LiveCertificates;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;

/** A scripted member over plain sockets; serves every request for which it has no script. */
public final class FakeMember implements AutoCloseable {
    /** What to do with a request. */
    public interface Action {
        /** Serves the request and responds. */
        Action SERVE = (member, request, out) -> {
            if (request.hasTake()) {
                start(() -> member.take(request, out), "fake-take");
            } else if (request.hasWatch()) {
                member.watches.open(request, out);
            } else if (request.hasWatchControl()) {
                member.answer(out, request, member.watches.control(request.getWatchControl(), out));
            } else if (request.hasWatchList()) {
                member.answer(out, request, member.watches.list());
            } else {
                member.answer(out, request, member.store.serve(request));
            }
        };
        /** Serves the request and loses the response. */
        Action LOSE_ANSWER = (member, request, out) -> member.store.serve(request);
        /** The request is lost. */
        Action LOSE_REQUEST = (member, request, out) -> {};
        /** The network duplicates the request, and so the response. */
        Action TWICE = (member, request, out) -> {
            SERVE.run(member, request, out);
            SERVE.run(member, request, out);
        };
        /** The connection breaks before it is served. */
        Action BREAK = (member, request, out) -> {
            throw new IOException("told to break");
        };
        /** Serves the request, and breaks the connection before the response. */
        Action SERVE_AND_BREAK = (member, request, out) -> {
            member.store.serve(request);
            throw new IOException("told to break");
        };
        /** Sends half of the response and closes the connection. */
        Action TEAR = (member, request, out) -> {
            out.writeInt(1_000);
            out.write(new byte[10]);
            out.flush();
            throw new IOException("told to break");
        };
        /** Bytes that are no response. */
        Action GARBAGE = (member, request, out) -> {
            out.writeInt(4);
            out.write(new byte[] {-1, -1, -1, -1});
            out.flush();
        };

        void run(FakeMember member, Request request, DataOutputStream out) throws IOException;

        static Action error(ErrorCode code) {
            return error(Error.newBuilder().setCode(code).setMessage("told to"));
        }

        static Action error(Error.Builder error) {
            return (member, request, out) -> member.answer(
                    out, request, Response.newBuilder().setError(error).build());
        }

        /** Asks for a retry after the longest deadline, so that the call fails without waiting for its deadline. */
        static Action errorUntilAfterTheDeadline(ErrorCode code) {
            return error(Error.newBuilder().setCode(code).setRetryAfterMs(7_200_000));
        }

        static Action notLeader(String address) {
            return error(Error.newBuilder()
                    .setCode(ErrorCode.NOT_LEADER)
                    .setLeader(LeaderHint.newBuilder().setClientAddress(address)));
        }
    }

    private final FakeStore store;
    private final ServerSocket socket;
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private final Set<DataOutputStream> following = ConcurrentHashMap.newKeySet();
    private final Set<Socket> deaf = ConcurrentHashMap.newKeySet();
    private final Map<String, FakeMember> others = new ConcurrentHashMap<>();
    private volatile boolean tunnelsOverloaded;
    private volatile boolean behind;
    private final FakeWatches watches;
    private final CompletableFuture<Boolean> portReleased = new CompletableFuture<>();
    private final List<Request> seen = new CopyOnWriteArrayList<>();
    private final List<String> callers = new CopyOnWriteArrayList<>();
    private volatile String leaderId = "";
    private volatile Function<Request, Action> script = request -> Action.SERVE;
    private volatile Welcome welcome;
    private volatile CountDownLatch resumed = new CountDownLatch(0);
    private volatile List<Member> members = List.of();

    private FakeMember(FakeStore store, ServerSocket socket) {
        this(store, socket, Welcome.newBuilder());
    }

    private FakeMember(FakeStore store, ServerSocket socket, Welcome.Builder welcome) {
        this.welcome = welcome.setVersion(1).build();
        this.store = store;
        this.socket = socket;
        this.watches = new FakeWatches(store, () -> resumed.await());
        start(this::accept, "fake-accept");
    }

    public static FakeMember start(FakeStore store) {
        return start(store, InetAddress.getLoopbackAddress(), 0);
    }

    /** @param port 0: any that is free */
    public static FakeMember start(FakeStore store, InetAddress address, int port) {
        try {
            return new FakeMember(store, new ServerSocket(port, 50, address));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a member that has this topology from its first connection on. */
    public static FakeMember start(FakeStore store, InetAddress address, int port, Topology.Builder topology)
            throws IOException {
        return new FakeMember(
                store, new ServerSocket(port, 50, address), Welcome.newBuilder().setTopology(topology));
    }

    /**
     * On loopback, with TLS: it asks for a certificate, and serves those who have none.
     *
     * @param port 0: any that is free
     */
    public static FakeMember start(FakeStore store, SSLContext secured, int port) {
        try {
            SSLServerSocket socket = (SSLServerSocket)
                    secured.getServerSocketFactory().createServerSocket(port, 50, InetAddress.getLoopbackAddress());
            socket.setEnabledProtocols(LiveCertificates.protocols().toArray(String[]::new));
            socket.setWantClientAuth(true);
            return new FakeMember(store, socket);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String address() {
        return socket.getInetAddress().getHostAddress() + ":" + port();
    }

    public int port() {
        return socket.getLocalPort();
    }

    /** The leader that its status names; none at first. */
    public void knowsLeader(String id) {
        leaderId = id;
    }

    /** From now on; not for the greeting and status. */
    public FakeMember script(Function<Request, Action> newScript) {
        script = newScript;
        return this;
    }

    /** Does {@code actions} with the next requests whose body is {@code kind}, one each; then serves. */
    public FakeMember next(Request.BodyCase kind, Action... actions) {
        List<Action> left = new CopyOnWriteArrayList<>(actions);
        return script(request -> request.getBodyCase() != kind || left.isEmpty() ? Action.SERVE : left.remove(0));
    }

    /** Changes the configuration that it reports. */
    public void members(Member... newMembers) {
        members = List.of(newMembers);
    }

    public FakeMember welcome(Welcome.Builder newWelcome) {
        welcome = newWelcome.build();
        return this;
    }

    /** Sends the topology in its welcome, and now to the clients that follow it. */
    public FakeMember announce(Topology.Builder topology) {
        welcome(welcome.toBuilder().setTopology(topology));
        for (DataOutputStream out : List.copyOf(following)) {
            try {
                write(out, Response.newBuilder().setTopology(topology).build());
            } catch (IOException closed) {
                following.remove(out);
            }
        }
        return this;
    }

    /** Opens tunnels to the other member, which advertises this address, for as long as that one is running. */
    public FakeMember relaysTo(String address, FakeMember other) {
        others.put(address, other);
        return welcome(welcome.toBuilder().setOpensTunnels(true));
    }

    /** Rejects all tunnels with OVERLOADED, although its probes find no obstacle. */
    public FakeMember overloadTunnels() {
        tunnelsOverloaded = true;
        return this;
    }

    /** Its watches, with scripts of their own. */
    public FakeWatches watches() {
        return watches;
    }

    /** Every request but greetings, as they came. */
    public List<Request> seen() {
        return List.copyOf(seen);
    }

    public List<Request> seen(Request.BodyCase kind) {
        return seen.stream().filter(request -> request.getBodyCase() == kind).toList();
    }

    /** The names in the certificates of those who were greeted, in order; empty for those who have none. */
    public List<String> callers() {
        return List.copyOf(callers);
    }

    public int connections() {
        return connections.size();
    }

    /** Accepts and reads nothing, as a stopped process does. */
    public void pause() {
        resumed = new CountDownLatch(1);
    }

    /** Whether it fails to confirm that it is up to date, as a member does that is cut off or whose disk hangs. */
    public FakeMember behind(boolean now) {
        behind = now;
        return this;
    }

    public void resume() {
        resumed.countDown();
    }

    /** What comes on connections that are open now is lost, as if the host had gone; new ones are served. */
    public void moveAway() {
        deaf.addAll(connections);
    }

    public void breakConnections() {
        connections.forEach(FakeMember::closeQuietly);
    }

    @Override
    public void close() {
        resume();
        closeQuietly(socket);
        // The port accepts connections, and cannot be bound again, until the pending accept has returned.
        portReleased.join();
        breakConnections();
    }

    private void accept() {
        try {
            while (true) {
                Socket connection = socket.accept();
                connection.setTcpNoDelay(true);
                connections.add(connection);
                // close() misses a connection that was accepted but not yet listed.
                if (socket.isClosed()) {
                    closeQuietly(connection);
                    return;
                }
                start(() -> serve(connection), "fake-connection");
            }
        } catch (IOException closed) {
            closeQuietly(socket);
        } finally {
            portReleased.complete(true);
        }
    }

    private void serve(Socket connection) {
        try (connection;
                DataInputStream in = new DataInputStream(connection.getInputStream());
                DataOutputStream out = new DataOutputStream(new BufferedOutputStream(connection.getOutputStream()));
                AutoCloseable left = () -> watches.left(out)) {
            FakeMember serving = this;
            while (true) {
                int length = in.readInt();
                if (length > Protocol.FRAME_BYTES_MAX) {
                    Error.Builder malformed = Error.newBuilder().setCode(ErrorCode.MALFORMED_FRAME);
                    write(out, Response.newBuilder().setError(malformed).build());
                    return;
                }
                byte[] frame = new byte[length];
                in.readFully(frame);
                resumed.await();
                Request request = Request.parseFrom(frame);
                if (request.hasHello()) {
                    callers.add(caller(connection));
                }
                if (deaf.contains(connection)) {
                    continue;
                }
                if (request.hasTunnel()) {
                    serving = tunnel(request, out);
                } else {
                    serving.handle(request, out);
                }
            }
        } catch (Exception over) {
            connections.remove(connection);
        }
    }

    /** Returns the member that serves the connection from now on. */
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    private FakeMember tunnel(Request request, DataOutputStream out) throws IOException {
        seen.add(request);
        FakeMember other = others.get(request.getTunnel().getClientAddress());
        TunnelResponse.Builder response = TunnelResponse.newBuilder();
        FakeMember serving = this;
        if (other == null || other.socket.isClosed()) {
            response.setObstacle("the relay cannot reach it either");
        } else if (!request.getTunnel().getProbe()) {
            if (tunnelsOverloaded) {
                Error.Builder overloaded = Error.newBuilder().setCode(ErrorCode.OVERLOADED);
                answer(out, request, Response.newBuilder().setError(overloaded).build());
                return this;
            }
            if (script.apply(request) == Action.BREAK) {
                throw new IOException("told to break");
            }
            response.setWelcome(other.welcome);
            serving = other;
        }
        answer(out, request, Response.newBuilder().setTunnel(response).build());
        return serving;
    }

    private static String caller(Socket connection) {
        try {
            return connection instanceof SSLSocket secured
                    ? CertificateNames.commonName(
                                    (X509Certificate) secured.getSession().getPeerCertificates()[0])
                            .orElse("")
                    : "";
        } catch (SSLPeerUnverifiedException none) {
            return "";
        }
    }

    private void handle(Request request, DataOutputStream out) throws IOException {
        if (request.hasHello()) {
            String wanted = request.getHello().getClusterId();
            boolean wrong = !wanted.isEmpty() && !wanted.equals(welcome.getClusterId());
            // A concurrent announcement is either in the welcome, or follows it.
            synchronized (out) {
                if (request.getHello().getFollowsTopology()) {
                    following.add(out);
                }
                answer(
                        out,
                        request,
                        wrong
                                ? Response.newBuilder()
                                        .setError(Error.newBuilder().setCode(ErrorCode.WRONG_CLUSTER))
                                        .build()
                                : Response.newBuilder().setWelcome(welcome).build());
            }
            return;
        }
        seen.add(request);
        if (behind && request.getStatus().getFresh()) {
            Action.error(ErrorCode.DEADLINE_EXCEEDED).run(this, request, out);
            return;
        }
        if (request.hasStatus()) {
            answer(
                    out,
                    request,
                    Response.newBuilder()
                            .setStatus(StatusResponse.newBuilder()
                                    .setMemberId(address())
                                    .setLeaderId(leaderId)
                                    .addAllMembers(members))
                            .build());
            return;
        }
        script.apply(request).run(this, request, out);
    }

    /** Other requests of the connection are served meanwhile. */
    private void take(Request request, DataOutputStream out) {
        try {
            answer(out, request, store.take(request));
        } catch (IOException | InterruptedException over) {
            // The connection is gone, and the client retries elsewhere.
            return;
        }
    }

    /** Returns the store's response. */
    public Response serve(Request request) {
        return store.serve(request);
    }

    public void answer(DataOutputStream out, Request request, Response response) throws IOException {
        write(out, response.toBuilder().setRequestId(request.getRequestId()).build());
    }

    static void write(DataOutputStream out, Response response) throws IOException {
        byte[] bytes = response.toByteArray();
        // Watches write, too.
        synchronized (out) {
            out.writeInt(bytes.length);
            out.write(bytes);
            out.flush();
        }
    }

    static void start(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }

    private static void closeQuietly(AutoCloseable closeable) {
        try {
            closeable.close();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
