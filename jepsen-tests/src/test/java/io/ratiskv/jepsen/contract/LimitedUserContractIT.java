package io.ratiskv.jepsen.contract;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.Objects.requireNonNull;

import io.ratiskv.client.AccessControl;
import io.ratiskv.client.Admin;
import io.ratiskv.client.Grant;
import io.ratiskv.client.Grant.Verb;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.wire.Identity;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract on a secured cluster, for a user who may use keys and queues and has no cluster-wide verb. */
@Tag("soak")
class LimitedUserContractIT extends KvContract {
    private @Nullable KvClient operator;

    LimitedUserContractIT() {
        super(1);
    }

    /** The test clients have the certificate of the user admin, so that user's role is replaced. */
    @Override
    LocalCluster startCluster(ClusterSpec spec) {
        LocalCluster cluster = LocalCluster.start(spec.secured());
        operator = KvClient.builder()
                .endpoints(cluster.endpoints())
                .certificates(Identity.memberIn(cluster.directory().resolve("certificates")))
                .deadline(TIMEOUT)
                .build();
        AccessControl access = operator.accessControl();
        access.grant(
                "application",
                Stream.of(Verb.READ, Verb.WRITE, Verb.SEND, Verb.RECEIVE, Verb.MANAGE)
                        .map(verb -> Grant.of(verb, KeyRange.all()))
                        .toList());
        access.addUser("root", List.of("admin"));
        access.addRoles("admin", List.of("application"));
        access.removeRoles("admin", List.of("admin"));
        return cluster;
    }

    /**
     * Without the optimizing compiler, the tests' JVM encrypts more slowly than the member commits, so the flood waits in
     * the client and never reaches the member's limit. The contract without TLS tests that limit.
     */
    @Test
    @Disabled("a client with TLS cannot flood the member in this JVM")
    @Override
    @SuppressWarnings("JUnitMethodInvoked") // It runs the inherited test.
    public void writes_that_overload_the_members_are_rejected_with_a_retry_delay() {
        super.writes_that_overload_the_members_are_rejected_with_a_retry_delay();
    }

    @AfterAll
    void close_the_operators_client() {
        if (operator != null) {
            operator.close();
        }
    }

    @Override
    public KvClientBuilder client() {
        return Identity.of(super.client());
    }

    @Override
    public Admin operator() {
        return requireNonNull(operator).admin();
    }
}
