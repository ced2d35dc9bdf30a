package io.ratiskv.protocol.platform;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PlatformTest {
    @Test
    void only_windows_skips_the_sync_of_a_directory(@TempDir Path parent) {
        Path missing = parent.resolve("missing");

        assertThatCode(() -> Platform.named("Windows 11").syncDirectory(missing))
                .doesNotThrowAnyException();
        for (String system : List.of("Linux", "Mac OS X", "Darwin", "")) {
            assertThatThrownBy(() -> Platform.named(system).syncDirectory(missing))
                    .isInstanceOf(NoSuchFileException.class);
        }
    }
}
