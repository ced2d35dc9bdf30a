package io.ratiskv.spring.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.spring.KvProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class PasswordFileTest {
    @TempDir
    Path directory;

    @Test
    void the_file_is_read_for_each_login() throws IOException {
        Path file = Files.writeString(directory.resolve("password"), "first\n");
        Supplier<String> password = password(Map.of("ratis-kv.password-file", file.toString()));
        assertThat(password.get()).isEqualTo("first");

        Files.writeString(file, "second");

        assertThat(password.get()).isEqualTo("second");
    }

    @Test
    void blank_lines_after_the_password_are_ignored() throws IOException {
        Path file = Files.writeString(directory.resolve("password"), "secret\n\n \r\n");

        assertThat(password(Map.of("ratis-kv.password-file", file.toString())).get())
                .isEqualTo("secret");
    }

    @Test
    void an_unusable_file_or_a_second_password_is_refused_at_startup() throws IOException {
        Path file = directory.resolve("password");
        Map<String, Object> ofFile = Map.of("ratis-kv.password-file", file.toString());
        assertThatThrownBy(() -> password(ofFile)).hasMessageContaining("cannot be read");
        Files.writeString(file, "one\ntwo\n");
        assertThatThrownBy(() -> password(ofFile)).hasMessageContaining("several lines");
        assertThatThrownBy(
                        () -> password(Map.of("ratis-kv.password-file", file.toString(), "ratis-kv.password", "one")))
                .hasMessageContaining("Both");
    }

    private static Supplier<String> password(Map<String, Object> properties) {
        return ClientFactory.password(new Binder(new MapConfigurationPropertySource(properties))
                .bindOrCreate("ratis-kv", KvProperties.class));
    }
}
