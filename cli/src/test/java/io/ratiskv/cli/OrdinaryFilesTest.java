package io.ratiskv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.cli.RealKvctl.Run;
import io.ratiskv.cli.apply.DefinitionsFile;
import io.ratiskv.cli.session.Access;
import io.ratiskv.client.memory.MemoryKv;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests local files as editors leave them, and the errors about files that cannot be used. */
final class OrdinaryFilesTest {
    private final List<Access> connections = new ArrayList<>();

    @TempDir
    Path directory;

    @Test
    void spaces_after_a_value_in_the_config_file_are_ignored() throws IOException {
        Files.writeString(directory.resolve("kvctl.properties"), "cluster.id=shop \noutput=json\t\n");

        assertThat(run("put", "a", "1", "--config", "kvctl.properties")
                        .expect(0)
                        .out())
                .startsWith("{");
        assertThat(connections.get(0).clusterId()).contains("shop");
    }

    @Test
    void apply_skips_a_file_of_comments_beside_one_with_definitions() throws IOException {
        Path comments = Files.writeString(directory.resolve("a.yaml"), "# The team has no queues yet.\n---\n");
        Path queues = Files.writeString(directory.resolve("b.yaml"), "queues: {orders: {}}\n");

        DefinitionsFile file = DefinitionsFile.read(Map.of("a.yaml", comments, "b.yaml", queues));

        assertThat(file.skipped()).containsExactly("a.yaml");
    }

    @Test
    void apply_refuses_comments_alone_and_a_file_without_any_text() throws IOException {
        Path comments = Files.writeString(directory.resolve("a.yaml"), "# nothing\n");
        Path queues = Files.writeString(directory.resolve("b.yaml"), "queues: {orders: {}}\n");
        Path empty = Files.writeString(directory.resolve("c.yaml"), "\n");

        assertThatThrownBy(() -> DefinitionsFile.read(Map.of("a.yaml", comments)))
                .hasMessageStartingWith("a.yaml is empty");
        assertThatThrownBy(() -> DefinitionsFile.read("input", new ByteArrayInputStream("# no".getBytes(UTF_8))))
                .hasMessageStartingWith("input is empty");
        assertThatThrownBy(() -> DefinitionsFile.read(Map.of("b.yaml", queues, "c.yaml", empty)))
                .hasMessageStartingWith("c.yaml is empty");
    }

    @Test
    void a_dump_into_a_missing_directory_names_that_directory_as_the_cause() {
        assertThat(run("dump", "--to", "dumps/shop.dump").expect(6).err())
                .contains("the directory " + directory.resolve("dumps") + " does not exist");
    }

    private Run run(String... arguments) {
        return TestConsole.run(
                directory,
                Map.of("HOME", directory.toString(), "KVCTL_ENDPOINTS", "127.0.0.1:7101"),
                "",
                access -> {
                    connections.add(access);
                    return new MemoryKv();
                },
                arguments);
    }
}
