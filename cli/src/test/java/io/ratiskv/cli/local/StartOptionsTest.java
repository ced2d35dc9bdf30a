package io.ratiskv.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StartOptionsTest {
    @TempDir
    private Path directory;

    @Test
    void the_first_start_uses_the_default_options() {
        assertThat(StartOptions.read(directory)).isEqualTo(new StartOptions("512m", Map.of(), OptionalInt.empty()));
    }

    @Test
    void options_of_a_failed_start_are_not_reused() throws IOException {
        StartOptions usual = StartOptions.read(directory);
        usual.with(List.of("no.such.setting=1"), List.of()).tryIn(directory);
        assertThat(StartOptions.read(directory)).isEqualTo(usual);
        usual.tryIn(directory);
        StartOptions.keepTried(directory);
        assertThat(StartOptions.read(directory)).isEqualTo(usual);
    }

    @Test
    void later_starts_reuse_the_options_of_the_last_successful_start() throws IOException {
        StartOptions first = StartOptions.read(directory)
                .withHeap("430m")
                .with(List.of("limits.max-key-bytes=64", "http.listen=", "log.format=a=b ü"), List.of());
        first.tryIn(directory);
        StartOptions.keepTried(directory);
        assertThat(StartOptions.read(directory)).isEqualTo(first);
        assertThat(first.settingLines()).containsExactly("http.listen=", "limits.max-key-bytes=64", "log.format=a=b ü");

        StartOptions second = first.with(List.of("limits.max-key-bytes=128"), List.of("log.format"));
        assertThat(second.heap()).isEqualTo("430m");
        assertThat(second.settingLines()).containsExactly("http.listen=", "limits.max-key-bytes=128");
    }
}
