package io.ratiskv.jepsen.peers;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Txn;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.peers.harness.Benchmark;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import io.ratiskv.jepsen.peers.store.RabbitCluster;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.rabbitmq.InboundRoute;
import io.ratiskv.rabbitmq.OutboundRoute;
import io.ratiskv.rabbitmq.RabbitBridge;
import io.ratiskv.rabbitmq.Route;
import io.ratiskv.testing.rabbitmq.RabbitInstallation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the throughput of the RabbitMQ bridge in both directions, and of RabbitMQ's own client for comparison. */
@Command(
        name = "bridge",
        header = "Measures the throughput of the RabbitMQ bridge.",
        description = {
            "Sends messages of 256 bytes to a RabbitMQ quorum queue on three nodes, first with RabbitMQ's client and"
                    + " then from a ratis-kv queue through the bridge. Then moves them back through the bridge. 100"
                    + " messages are in flight at a time.",
            ""
        })
final class BridgeCommand extends Benchmark {
    private static final int BODY_BYTES = 256;
    private static final int IN_FLIGHT = 100;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @Option(names = "--messages", paramLabel = "N", description = "Number of messages per direction and round.")
    private int messages = 20_000;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Number of rounds. The first ones include JIT compilation.")
    private int rounds = 3;

    @Override
    protected void validate() {
        requireAtLeast("--messages", messages, 1);
        requireAtLeast("--rounds", rounds, 1);
    }

    @Override
    protected List<Table> measure() throws Exception {
        RabbitInstallation installation =
                RabbitInstallation.find().orElseThrow(() -> new IllegalArgumentException(RabbitInstallation.MISSING));
        Path rabbitDirectory = directory().resolve("bridge-rabbitmq");
        Directories.delete(rabbitDirectory);
        Files.createDirectories(rabbitDirectory);
        List<Sample> samples = new ArrayList<>();
        try (RabbitCluster rabbit = RabbitCluster.started(installation, rabbitDirectory, false);
                LocalCluster cluster =
                        LocalCluster.start(ClusterSpec.named("bridge").root(directory()));
                KvClient db = Clients.open(cluster.endpoints(), "bridge")) {
            for (int round = 1; round <= rounds; round++) {
                samples.addAll(measure(rabbit.factory(0), db, round));
            }
        }
        return List.of(Table.of("Messages per second, to and from a RabbitMQ quorum queue.", samples, List.of()));
    }

    private List<Sample> measure(ConnectionFactory broker, KvClient db, int round) throws Exception {
        String queue = "round" + round;
        String back = queue + "-back";
        db.queues().define(QueueSpec.of(queue));
        db.queues().define(QueueSpec.of(back));
        try (Connection connection = broker.newConnection()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(queue, true, false, false, Map.of("x-queue-type", "quorum"));
            Sample direct = timed(round, "RabbitMQ's client", () -> publish(channel, queue));
            channel.queuePurge(queue);
            fill(db, queue);
            Sample out = timed(round, "bridge to RabbitMQ", () -> forward(broker, db, OutboundRoute.from(queue)));
            Sample in = timed(
                    round,
                    "bridge from RabbitMQ",
                    () -> forward(broker, db, InboundRoute.from(queue).toQueue(back)));
            db.queues().purge(back);
            return List.of(direct, out, in);
        }
    }

    private Sample timed(int round, String path, Callable<Boolean> work) throws Exception {
        long started = System.nanoTime();
        work.call();
        double perSecond = messages * 1e9 / (System.nanoTime() - started);
        return logged(Sample.EMPTY.labeled("round", round).labeled("path", path).with(Metric.PER_SECOND, perSecond));
    }

    private boolean publish(Channel channel, String queue) throws IOException, InterruptedException {
        channel.confirmSelect();
        byte[] body = new byte[BODY_BYTES];
        for (int sent = 1; sent <= messages; sent++) {
            channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, body);
            if (sent % IN_FLIGHT == 0) {
                channel.waitForConfirms();
            }
        }
        return channel.waitForConfirms();
    }

    private void fill(KvClient db, String queue) {
        Message[] batch = new Message[IN_FLIGHT];
        Arrays.fill(batch, Message.to(queue).body(new byte[BODY_BYTES]));
        for (int sent = 0; sent < messages; sent += IN_FLIGHT) {
            db.txn(Txn.of(batch));
        }
    }

    private boolean forward(ConnectionFactory broker, KvClient db, Route route) {
        try (RabbitBridge bridge = RabbitBridge.start(db, broker, List.of(route))) {
            return Poll.until(
                    "the bridge to forward all messages",
                    TIMEOUT,
                    () -> bridge.status().get(0).carried() >= messages ? Optional.of(true) : Optional.empty());
        }
    }
}
