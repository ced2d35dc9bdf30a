package io.ratiskv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.memory.MemoryKv;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** 'kvctl queue take' when its output fails; its ordinary use is in the script 'queue'. */
final class QueueTakeTest {
    private final MemoryKv db = new MemoryKv();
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
        assertThat(kvctl(0, "queue", "take", "orders", "--until-empty", "-o", format))
                .isEqualTo(ExitCode.LOCAL);

        assertThat(ready()).containsExactly("one", "two", "three");
        assertThat(err.toString(UTF_8))
                .contains("standard output cannot be written", "message 1 stays in queue orders");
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
        return Kvctl.run(TestConsole.of(directory, out, err), access -> db, arguments);
    }
}
