package io.ratiskv.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.testing.Checkout;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServerJvmTest {
    @ParameterizedTest
    @CsvSource({"128m, false", "191M, false", "196607k, false", "192m, true", "196608K, true", "2g, true"})
    void the_initial_heap_size_is_set_only_if_it_does_not_exceed_the_maximum(String heap, boolean hasFirstSize) {
        List<String> line = new ServerJvm("server.jar", heap, List.of(), List.of()).java(List.of());

        assertThat(line.contains("-Xms192m")).isEqualTo(hasFirstSize);
    }

    @ParameterizedTest
    @CsvSource({"-Xmx128m", "-XX:MaxHeapSize=128m"})
    void no_initial_heap_size_is_set_if_a_jvm_option_sets_the_maximum(String option) {
        List<String> line = new ServerJvm("server.jar", "512m", List.of(option), List.of()).java(List.of());

        assertThat(line).noneMatch(word -> word.startsWith("-Xms"));
    }

    @ParameterizedTest
    @CsvSource({"always [madvise] never, 1", "[always] madvise never, 0", "always madvise [never], 0"})
    void huge_pages_are_requested_only_in_madvise_mode(String setting, int options, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("enabled"), setting + "\n");

        assertThat(ServerJvm.hugePages(file)).hasSize(options);
    }

    @ParameterizedTest
    @CsvSource({"-XX:ActiveProcessorCount=1, G1", "-XX:+UseParallelGC, Parallel", "-XX:+UseSerialGC, Serial"})
    void the_collector_is_g1_unless_an_option_selects_another(String option, String collector) throws IOException {
        List<String> line =
                new ServerJvm("server.jar", "512m", List.of(option), List.of()).detachedJava(List.of("-Xlog:gc"));
        line.add("-version");

        Process java = new ProcessBuilder(line).redirectErrorStream(true).start();

        assertThat(java.getInputStream()).asString(StandardCharsets.UTF_8).contains("Using " + collector);
    }

    @Test
    void the_jars_of_a_class_path_file_are_relative_to_its_directory(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("member.classpath"), "a.jar:lib/b.jar\n10\n");

        assertThat(ClassPaths.listedIn(file))
                .isEqualTo(directory.resolve("a.jar") + File.pathSeparator + directory.resolve("lib/b.jar"));
    }

    @Test
    void local_members_use_the_same_jit_compiler_options_as_the_image() throws IOException {
        List<String> ofImage = Files.readAllLines(Path.of("..", Checkout.SHARED_JVM_OPTIONS)).stream()
                .filter(option -> option.matches("-XX:.*(Inline|Tier).*"))
                .toList();

        assertThat(new ServerJvm("server.jar", "512m", List.of(), List.of()).java(List.of()))
                .containsAll(ofImage);
    }

    @Test
    void members_without_the_optimizing_compiler_keep_the_default_compile_thresholds() {
        assertThat(new ServerJvm("server.jar", "512m", List.of("-XX:TieredStopAtLevel=1"), List.of()).java(List.of()))
                .noneMatch(option -> option.contains("Threshold"));
    }

    @Test
    void huge_pages_are_not_requested_on_a_system_without_them(@TempDir Path directory) {
        assertThat(ServerJvm.hugePages(directory.resolve("missing"))).isEmpty();
    }
}
