package io.ratiskv.cli;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.Op;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Txn;
import io.ratiskv.server.testing.EmbeddedMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kvctl link run} between two secured clusters with their own authorities, and the permissions of the manual. */
final class LinkIT {
    private static final int MESSAGES = 400;

    @TempDir
    Path directory;

    private final Map<RealKvctl, EmbeddedMember> members = new HashMap<>();
    private final List<Process> links = new ArrayList<>();
    private RealKvctl shop;
    private RealKvctl depot;

    @AfterEach
    void stop_everything() throws Exception {
        links.forEach(Process::destroyForcibly);
        for (EmbeddedMember member : members.values()) {
            member.close();
        }
    }

    @Test
    void messages_arrive_once_after_a_kill_and_a_restore_needs_a_decision() throws Exception {
        Files.writeString(directory.resolve("password"), "correct horse battery staple\n");
        shop = cluster("shop", "queue define orders", "at the source");
        run(shop, "user add link --role link");
        run(shop, "cert issue user link --directory cluster/certificates");
        depot = cluster("depot", "queue define incoming", "at the target");
        run(depot, "user add link --role link --password-file " + directory.resolve("password"));
        run(depot, "role revoke link send incoming");

        try (KvClient target = admin(depot)) {
            List<Message> sent = new ArrayList<>();
            try (KvClient source = admin(shop)) {
                for (int first = 0; first < MESSAGES; first += 100) {
                    List<Message> batch = IntStream.range(first, first + 100)
                            .mapToObj(i ->
                                    Message.to("orders").group("group " + i % 4).body("message " + i))
                            .toList();
                    source.txn(Txn.of(batch.toArray(Op[]::new)));
                    batch.forEach(message -> sent.add(message.passedTo("incoming")));
                }
                Process killed = link();
                await().untilAsserted(() -> assertThat(output()).contains("needs send on incoming"));
                run(depot, "role grant link send incoming");
                await().pollInterval(Duration.ofMillis(5)).until(() -> count(target, "incoming") > 0);
                killed.destroyForcibly();

                Process second = link();
                await().until(() -> count(source, "orders") == 0);
                second.destroy();
                assertThat(exitCode(second)).as(output()).isZero();
                assertThat(arrived(target).stream().collect(groupingBy(Message::group)))
                        .isEqualTo(sent.stream().collect(groupingBy(Message::group)));
                source.queues().send(Message.to("orders").body("in the backup"));
            }

            run(shop, "snapshot save shop.backup");
            members.get(shop).restore(directory.resolve("shop/shop.backup"));
            run(shop, "restore accept");
            assertThat(exitCode(link())).as(output()).isEqualTo(1);
            Matcher choice = Pattern.compile("--accept-repeats (\\S+)\\. ").matcher(output());
            assertThat(choice.find()).as(output()).isTrue();
            assertThat(count(target, "incoming")).isEqualTo(MESSAGES);

            link("--accept-repeats", choice.group(1));
            await().until(() -> count(target, "incoming") == MESSAGES + 1);
        }
    }

    private RealKvctl cluster(String name, String definition, String side) throws Exception {
        RealKvctl kvctl = new RealKvctl(Files.createDirectory(directory.resolve(name)));
        members.put(kvctl, kvctl.embedSecured(name));
        run(kvctl, definition);
        for (String line : Files.readAllLines(RealKvctl.ROOT.resolve("docs/develop/links.md"))) {
            if (line.endsWith("# " + side)) {
                run(kvctl, line.substring("kvctl ".length(), line.indexOf('#')));
            }
        }
        return kvctl;
    }

    private static String run(RealKvctl kvctl, String command) throws IOException {
        return kvctl.here(command.split(" +")).expect(0).out();
    }

    private static Path adminCertificates(RealKvctl kvctl) {
        return kvctl.cluster().resolve("certificates/users/admin");
    }

    private String endpoint(RealKvctl kvctl) {
        return members.get(kvctl).endpoint();
    }

    private KvClient admin(RealKvctl kvctl) {
        return KvClient.builder()
                .endpoints(endpoint(kvctl))
                .certificates(adminCertificates(kvctl))
                .deadline(TIMEOUT)
                .build();
    }

    private Process link(String... more) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                RealKvctl.ROOT.resolve("bin/kvctl").toString(),
                "link",
                "run",
                "--from=" + endpoint(shop),
                "--from-certificates=" + shop.cluster().resolve("certificates/users/link"),
                "--to=" + endpoint(depot),
                "--to-certificates=" + adminCertificates(depot).resolve("ca.crt"),
                "--to-user=link",
                "--to-password-file=" + directory.resolve("password"),
                "orders=incoming"));
        command.addAll(List.of(more));
        Process link = shop.start(command, directory.resolve("link.out"), directory.resolve("link.err"));
        links.add(link);
        return link;
    }

    private String output() throws IOException {
        return Files.readString(directory.resolve("link.out")) + Files.readString(directory.resolve("link.err"));
    }

    private static int exitCode(Process link) throws InterruptedException {
        assertThat(link.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("the link exits")
                .isTrue();
        return link.exitValue();
    }

    private static long count(KvClient db, String queue) {
        return db.queues().details(queue).info().messages();
    }

    private static List<Message> arrived(KvClient target) {
        return target.queues().peek("incoming", 0, 1_000).stream()
                .map(QueuedMessage::sent)
                .toList();
    }
}
