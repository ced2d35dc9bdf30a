package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.AccessControl;
import io.ratiskv.client.AccessException;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.jepsen.cluster.Distribution;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.load.WriterProcess;
import io.ratiskv.jepsen.wire.Identity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Enables TLS and permissions on a running cluster as docs/operate/security.md describes, and then disables them again. No
 * request of a client that is entitled to connect may fail. The plaintext clients use the client library of {@code
 * -Dold.build=DIRECTORY}, or by default that of this build.
 */
@Tag("soak")
class TlsMigrationIT {
    private static final Duration DEADLINE = Duration.ofSeconds(10);
    private static final String ACCEPT_PLAINTEXT = "--security.accept-plaintext=true";

    private final LocalCluster cluster = LocalCluster.start(Scenario.specForElections("tls-migration"));
    private final Map<Member, ServerCommand> plainCommands =
            cluster.members().stream().collect(Collectors.toMap(member -> member, Member::command));

    @AfterEach
    void stop() {
        Identity.forget();
        cluster.close();
    }

    @Test
    void tls_is_enabled_and_disabled_again_without_a_failed_request() throws IOException {
        try (WriterProcess plaintext = plaintextWriter("plaintext")) {
            Path files = cluster.issueCertificates();
            // The members that have not been restarted yet do not speak TLS.
            Identity.forget();
            restartAll(member -> secured(member, files).with(ACCEPT_PLAINTEXT));
            Identity.use(files);

            try (WriterProcess tls = WriterProcess.start(
                    "tls", cluster, ServerCommand.ownClassPath(), DEADLINE, Optional.of(Identity.userIn(files)))) {
                requirePermissions(files, plaintext);
                restartAll(member -> secured(member, files));
                try (KvClient anonymous = KvClient.builder()
                        .endpoints(cluster.endpoints().split(","))
                        .build()) {
                    assertThatThrownBy(() -> anonymous.get("key")).isInstanceOf(KvException.class);
                }

                restartAll(member -> secured(member, files).with(ACCEPT_PLAINTEXT));
                administer(files, AccessControl::permit);
                try (WriterProcess plaintextAgain = plaintextWriter("plaintext-again")) {
                    tls.stopAndVerify();
                    Identity.forget();
                    restartAll(this::plain);
                    plaintextAgain.stopAndVerify();
                }
            }
        }
        cluster.awaitSameState(TIMEOUT);
    }

    private void requirePermissions(Path files, WriterProcess plaintext) {
        administer(files, access -> {
            access.grant("all", List.of(Grant.of(Grant.Verb.ADMIN)));
            access.addUser("admin", List.of("all"));
        });
        // A change of roles clears the members' record of the clients that would be denied.
        awaitWrites();
        assertThatThrownBy(() -> administer(files, access -> access.require(false)))
                .as("requiring permissions while a plaintext client is active")
                .isInstanceOf(AccessException.class);
        plaintext.stopAndVerify();
        // Otherwise the members would remember the plaintext client for ten minutes.
        administer(files, access -> access.grant("another", List.of(Grant.of(Grant.Verb.OBSERVE))));
        administer(files, access -> access.require(false));
    }

    /** Uses a member's certificate, because there may be no user yet. */
    private void administer(Path files, Consumer<AccessControl> change) {
        try (KvClient operator = KvClient.builder()
                .endpoints(cluster.endpoints().split(","))
                .certificates(Identity.memberIn(files))
                .deadline(TIMEOUT)
                .build()) {
            change.accept(operator.accessControl());
        }
    }

    private WriterProcess plaintextWriter(String name) {
        String classPath = Scenario.oldBuild().map(Distribution::classPath).orElseGet(ServerCommand::ownClassPath);
        return WriterProcess.start(name, cluster, classPath, DEADLINE, Optional.empty());
    }

    private void restartAll(Function<Member, ServerCommand> next) {
        for (Member member : cluster.members()) {
            Scenario.restartAs(cluster, member, next.apply(member));
            awaitWrites();
        }
    }

    private void awaitWrites() {
        long target = appliedIndex() + 200;
        await("the writers to make progress").until(() -> appliedIndex() > target);
    }

    private long appliedIndex() {
        return Poll.until("n1 to report its status", TIMEOUT, cluster.member("n1")::status)
                .getAppliedIndex();
    }

    private ServerCommand secured(Member member, Path files) {
        return plain(member).with("--security.certificates=" + files.resolve(member.id()));
    }

    private ServerCommand plain(Member member) {
        return requireNonNull(plainCommands.get(member));
    }
}
