package io.ratiskv.cli;

import static io.ratiskv.cli.TestConsole.TIMEOUT_TEXT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.console.QueueMember;
import io.ratiskv.cli.session.ClientFactory;
import io.ratiskv.cli.session.Console;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.StandardOutput;
import io.ratiskv.client.Consume;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** 'kvctl queue' with a failing output or an active consumer; its ordinary use is in the script 'queue'. */
final class QueueCommandIT {
    @TempDir
    static Path data;

    @RegisterExtension
    static final QueueMember MEMBER = new QueueMember(() -> data);

    private final KvClient db = MEMBER.client();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    @BeforeEach
    void send_three_messages() {
        db.queues().define(QueueSpec.of("orders"));
        List.of("one", "two", "three")
                .forEach(body -> db.queues().send(Message.to("orders").body(body)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"simple", "table", "json"})
    void a_message_that_cannot_be_written_stays_in_the_queue(String format) {
        long first = db.queues().peek("orders", 0, 1).get(0).id();
        assertThat(kvctl(0, "queue", "take", "orders", "--until-empty", "-o", format))
                .isEqualTo(ExitCode.LOCAL);

        assertThat(ready()).containsExactly("one", "two", "three");
        assertThat(err.toString(UTF_8))
                .contains("standard output cannot be written", "message " + first + " stays in queue orders");
    }

    @Test
    void only_messages_that_were_written_whole_are_acknowledged() {
        assertThat(kvctl("one\ntw".length(), "queue", "take", "orders", "--until-empty"))
                .isEqualTo(ExitCode.LOCAL);

        assertThat(ready()).containsExactly("two", "three");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void a_message_stays_in_the_queue_if_the_output_of_its_command_is_lost() {
        assertThat(kvctl("one".length(), "queue", "take", "orders", "--until-empty", "--exec", "cat"))
                .isEqualTo(ExitCode.LOCAL);

        assertThat(ready()).containsExactly("two", "three");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void a_pipe_gets_one_message_and_a_file_gets_all() throws Exception {
        Path fifo = directory.resolve("fifo");
        assertThat(new ProcessBuilder("mkfifo", fifo.toString()).start().waitFor(TIMEOUT))
                .isTrue();
        try (RandomAccessFile pipe = new RandomAccessFile(fifo.toFile(), "rw")) {
            assertThat(kvctl(pipe.getFD(), "", "queue take orders --until-empty"))
                    .isEqualTo(ExitCode.USAGE);
            assertThat(kvctl(pipe.getFD(), "", "queue take orders --messages 2"))
                    .isEqualTo(ExitCode.USAGE);
            assertThat(kvctl(pipe.getFD(), "queue take orders --until-empty --messages 1", "batch"))
                    .isEqualTo(ExitCode.USAGE);
            assertThat(err.toString(UTF_8)).contains("a pipe can lose messages", "--exec");
            assertThat(kvctl(pipe.getFD(), "", "queue take orders")).isZero();
            assertThat(pipe.readLine()).isEqualTo("one");
        }
        Path saved = directory.resolve("saved");
        try (FileOutputStream file = new FileOutputStream(saved.toFile(), true)) {
            assertThat(kvctl(file.getFD(), "", "queue take orders --until-empty"))
                    .isZero();
        }
        assertThat(saved).hasContent("two\nthree\n");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_command_fails_if_the_file_of_its_output_is_full() throws IOException {
        try (FileOutputStream full = new FileOutputStream("/dev/full")) {
            assertThat(kvctl(full.getFD(), "", "queue peek orders")).isEqualTo(ExitCode.LOCAL);
        }
        assertThat(err.toString(UTF_8)).contains("its output is incomplete");
    }

    @Test
    void consumers_held_groups_and_the_reasons_of_failures_are_shown() throws InterruptedException {
        db.queues().define(QueueSpec.of("mails"));
        long failed = db.queues().send(Message.to("mails").group("ann"));
        db.queues().send(Message.to("mails").group("ann"));
        try (Deliveries mails =
                db.queues().take(Consume.from("mails").named("shop").prefetch(10))) {
            mails.poll(TIMEOUT).orElseThrow().retry(Duration.ofHours(1), "mail server is down");
            long held = db.queues().send(Message.to("mails"));
            assertThat(mails.poll(TIMEOUT)).isPresent();

            assertThat(printed("queue", "peek", "mails")).contains("mail server is down");
            assertThat(printed("queue", "show", "mails"))
                    .contains(
                            "consumer shop, messages 1, prefetch 10, oldest id " + held + ", oldest time ",
                            "held group ann, waiting 1, failed id " + failed);
            assertThat(printed("queue", "show", "mails", "-o", "json"))
                    .contains(
                            "\"consumerList\":[{\"consumer\":\"shop\",\"messages\":1,\"prefetch\":10,",
                            "\"oldestId\":" + held + ",\"oldestTime\":",
                            "\"heldGroupList\":[{\"heldGroup\":\"ann\",\"waiting\":1,\"failedId\":" + failed + "}]");
        }
    }

    private List<String> ready() {
        return db.queues().peek("orders", 0, 10).stream()
                .map(message -> new String(message.sent().body().toArray(), UTF_8))
                .toList();
    }

    /** Runs kvctl with a standard output that fails after so many bytes. */
    private int kvctl(int bytesMax, String... arguments) {
        OutputStream out = new OutputStream() {
            private int written;

            @Override
            public void write(int oneByte) throws IOException {
                if (++written > bytesMax) {
                    throw new IOException("No space left on device");
                }
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                for (int i = 0; i < length; i++) {
                    write(bytes[offset + i]);
                }
            }
        };
        return Kvctl.run(TestConsole.of(directory, environment(), "", out, err), ClientFactory.OVER_NETWORK, arguments);
    }

    private int kvctl(FileDescriptor out, String input, String line) {
        Console console = new Console(
                new ByteArrayInputStream(input.getBytes(UTF_8)),
                new StandardOutput(out),
                new PrintStream(err, true, UTF_8),
                environment(),
                directory,
                false,
                false);
        return Kvctl.run(console, ClientFactory.OVER_NETWORK, line.split(" "));
    }

    private String printed(String... arguments) {
        return TestConsole.run(directory, environment(), "", ClientFactory.OVER_NETWORK, arguments)
                .expect(0)
                .out();
    }

    private Map<String, String> environment() {
        return Map.of(
                "KVCTL_ENDPOINTS", MEMBER.endpoint(), "KVCTL_TIMEOUT", TIMEOUT_TEXT, "HOME", directory.toString());
    }
}
