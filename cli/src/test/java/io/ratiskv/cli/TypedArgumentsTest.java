package io.ratiskv.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.cli.session.UsageException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TypedArgumentsTest {
    @TempDir
    private Path directory;

    @Test
    void only_a_command_line_outside_the_code_page_of_windows_is_rejected() {
        TypedArguments.requireEncodable("put größe ?", ISO_8859_1);
        assertThatThrownBy(() -> TypedArguments.requireEncodable("put ключ 1", ISO_8859_1))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("--hex");
    }

    @Test
    void arguments_that_the_jvm_could_not_decode_are_read_from_the_raw_command_line_as_utf_8() throws IOException {
        Path commandLine = commandLine("java\0io.ratiskv.cli.Kvctl\0put\0größe\0\0", UTF_8);
        assertThat(TypedArguments.of(new String[] {"put", "gr\uFFFD\uFFFD\uFFFD\uFFFDe", ""}, commandLine))
                .containsExactly("put", "größe", "");
    }

    @Test
    void an_argument_that_cannot_be_decoded_as_utf_8_is_rejected() throws IOException {
        Path commandLine = commandLine("java\0Kvctl\0get\0größe\0", ISO_8859_1);
        assertThatThrownBy(() -> TypedArguments.of(new String[] {"get", "gr\uFFFD\uFFFDe"}, commandLine))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("argument 2 is not UTF-8 text");
        assertThatThrownBy(() -> TypedArguments.of(new String[] {"get", "\uFFFD"}, directory.resolve("none")))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("LC_ALL=C.UTF-8");
    }

    private Path commandLine(String words, Charset charset) throws IOException {
        return Files.write(directory.resolve("cmdline"), words.getBytes(charset));
    }
}
