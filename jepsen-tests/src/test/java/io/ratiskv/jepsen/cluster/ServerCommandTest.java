package io.ratiskv.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ServerCommandTest {
    @Test
    void relative_class_path_entries_are_made_absolute() {
        Path here = Path.of("").toAbsolutePath();
        assertThat(ServerCommand.absolute("target/classes" + File.pathSeparator + "/lib/a.jar"))
                .isEqualTo(here.resolve("target/classes") + File.pathSeparator + "/lib/a.jar");
    }
}
