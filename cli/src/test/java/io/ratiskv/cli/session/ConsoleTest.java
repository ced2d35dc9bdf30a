package io.ratiskv.cli.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.TestConsole;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class ConsoleTest {
    @Test
    void control_characters_in_a_message_are_replaced() {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        TestConsole.of(Path.of(""), new ByteArrayOutputStream(), err).note("found '\u001b[32mgrün'\r\n\tline 2");
        assertThat(err.toString(UTF_8).lines()).containsExactly("found '?[32mgrün'?", "\tline 2");
    }
}
