package io.ratiskv.jepsen.peers.store;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.ratiskv.cli.bench.load.Data;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.jepsen.cluster.Hosts;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.testing.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Runs three etcd processes on the loopback interface, or each in its own network namespace. */
final class EtcdCluster implements StoreCluster {
    /** The flags that differ from etcd's defaults, apart from addresses, names and directories. */
    static final List<String> FLAGS = List.of("--quota-backend-bytes=8589934592", "--log-level=warn");

    static final int MEMBERS = 3;
    private static final long ASK_SECONDS = 2;

    private final Path binary;
    private final Path directory;
    private final Optional<Hosts> hosts;
    private final List<String> clientAddresses = new ArrayList<>();
    private final List<String> peerAddresses = new ArrayList<>();
    private final List<ServerProcess> processes = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    EtcdCluster(Path binary, Path directory, boolean onHosts) {
        this.binary = binary;
        this.directory = directory;
        List<Integer> ports = FreePorts.free(2 * MEMBERS);
        hosts = onHosts ? Optional.of(Hosts.up(MEMBERS, false)) : Optional.empty();
        for (int i = 0; i < MEMBERS; i++) {
            String host = address(i);
            clientAddresses.add(host + ":" + ports.get(i));
            peerAddresses.add(host + ":" + ports.get(MEMBERS + i));
            processes.add(new ServerProcess("etcd " + i, directory.resolve("n" + (i + 1)), host(i)));
            channels.add(EtcdTarget.channel(endpoint(i)));
        }
    }

    /** Returns a member's command line, starting with the program. */
    static List<String> commandLine(Path binary, Path directory, int member, List<String> client, List<String> peer) {
        StringBuilder cluster = new StringBuilder();
        for (int i = 0; i < client.size(); i++) {
            cluster.append(i == 0 ? "" : ",")
                    .append("n")
                    .append(i + 1)
                    .append('=')
                    .append(url(peer.get(i)));
        }
        List<String> line = new ArrayList<>(List.of(
                binary.toString(),
                "--name=n" + (member + 1),
                "--data-dir=" + directory.resolve("n" + (member + 1)).resolve("data"),
                "--listen-client-urls=" + url(client.get(member)),
                "--advertise-client-urls=" + url(client.get(member)),
                "--listen-peer-urls=" + url(peer.get(member)),
                "--initial-advertise-peer-urls=" + url(peer.get(member)),
                "--initial-cluster=" + cluster,
                "--initial-cluster-state=new",
                "--initial-cluster-token=peers"));
        line.addAll(FLAGS);
        return line;
    }

    private static String url(String address) {
        return "http://" + address;
    }

    private String endpoint(int member) {
        return clientAddresses.get(member);
    }

    @Override
    public List<ServerProcess> processes() {
        return Collections.unmodifiableList(processes);
    }

    @Override
    public Optional<Hosts> hosts() {
        return hosts;
    }

    @Override
    public void start(int member) {
        processes.get(member).start(commandLine(binary, directory, member, clientAddresses, peerAddresses));
        channels.get(member).resetConnectBackoff();
    }

    @Override
    public boolean serves(int member) {
        return serves(channels.get(member));
    }

    static boolean serves(ManagedChannel channel) {
        try {
            EtcdCalls.call(
                            channel,
                            EtcdCalls.RANGE,
                            EtcdApi.RangeRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("serving"))
                                    .build(),
                            soon())
                    .join();
            return true;
        } catch (CompletionException e) {
            // Not ready yet; the caller polls and reports a timeout. Reset the backoff, which would delay the next
            // attempt.
            channel.resetConnectBackoff();
            return false;
        }
    }

    @Override
    public OptionalInt leader() {
        for (int i = 0; i < MEMBERS; i++) {
            if (!processes.get(i).isAlive()) {
                continue;
            }
            try {
                EtcdApi.StatusResponse status = EtcdCalls.call(
                                channels.get(i), EtcdCalls.STATUS, EtcdApi.StatusRequest.getDefaultInstance(), soon())
                        .join();
                if (status.getLeader() != 0
                        && status.getLeader() == status.getHeader().getMemberId()) {
                    return OptionalInt.of(i);
                }
            } catch (CompletionException e) {
                channels.get(i).resetConnectBackoff();
            }
        }
        return OptionalInt.empty();
    }

    private static CallOptions soon() {
        return CallOptions.DEFAULT.withDeadlineAfter(ASK_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public Target connect(Data data, Access access) {
        return connect(
                this, IntStream.range(0, MEMBERS).mapToObj(this::endpoint).toList(), data, access);
    }

    /** Connects to a cluster whose members serve etcd's protocol at these endpoints. */
    static Target connect(StoreCluster cluster, List<String> endpoints, Data data, Access access) {
        return new EtcdTarget(
                access == Access.LEADER
                        ? Collections.nCopies(Access.CONNECTIONS, endpoints.get(cluster.awaitLeader()))
                        : endpoints,
                data);
    }

    @Override
    public Locker locker() {
        return new EtcdLocker(endpoint(awaitLeader()));
    }

    @Override
    public Tenant tenant() {
        return new EtcdTenant(endpoint(awaitLeader()));
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        StoreCluster.super.close();
    }
}
