package io.ratiskv.jepsen;

import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.wire.Identity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Creates teams on a secured cluster. A team is a role and a user of the same name, with access to the keys and queues
 * that start with that name.
 */
final class Teams implements AutoCloseable {
    private static final Duration DEADLINE = Duration.ofMinutes(1);
    private static final String PASSWORD = "of a cluster that lives for one run";

    private final LocalCluster cluster;
    private final Path files;
    private final KvClient admin;

    Teams(LocalCluster cluster) {
        this.cluster = cluster;
        this.files = cluster.directory().resolve("certificates");
        this.admin = builder().certificates(Identity.userIn(files)).build();
    }

    KvClient admin() {
        return admin;
    }

    void add(String team) {
        List<Grant> grants = Stream.of(
                        Grant.Verb.READ, Grant.Verb.WRITE, Grant.Verb.SEND, Grant.Verb.RECEIVE, Grant.Verb.MANAGE)
                .map(verb -> Grant.of(verb, KeyRange.prefix(team)))
                .toList();
        admin.accessControl().grant(team, grants);
        admin.accessControl().addUser(team, List.of(team), PASSWORD);
    }

    KvClientBuilder clientOf(String team) {
        return builder().trust(Identity.userIn(files).resolve("ca.crt")).login(team, () -> PASSWORD);
    }

    private KvClientBuilder builder() {
        return KvClient.builder().endpoints(cluster.endpoints().split(",", -1)).deadline(DEADLINE);
    }

    @Override
    public void close() {
        admin.close();
    }
}
