package io.ratiskv.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SharedClassesTest {
    @TempDir
    Path directory;

    private Path jars;
    private Path jar;

    @BeforeEach
    void prepare() throws IOException {
        jars = Files.createDirectory(directory.resolve("jars"));
        jar = Files.writeString(jars.resolve("server.jar"), "classes");
    }

    @Test
    void the_first_member_creates_the_class_archive_and_later_members_use_it() throws IOException {
        assertThat(archive().isMissing()).isTrue();
        assertThat(archive().flagsToUse()).isEmpty();
        List<String> made = archive().flagsToMake(flags -> true);
        assertThat(made).contains("-XX:+RecordDynamicDumpInfo");
        Path file = write(made);

        assertThat(archive().isMissing()).isFalse();
        assertThat(archive().flagsToUse()).contains("-XX:SharedArchiveFile=" + file);
        assertThat(nameOf(archive().flagsToUse())).isEqualTo(nameOf(made)).hasParentRaw(jars);
    }

    @Test
    void a_truncated_class_archive_is_treated_as_missing() throws IOException {
        Files.writeString(write(archive().flagsToMake(flags -> true)), "cut");
        assertThat(archive().isMissing()).isTrue();
        assertThat(archive().flagsToUse()).isEmpty();
    }

    @Test
    void different_jvm_options_need_a_separate_class_archive_and_flight_recording_disables_it() throws IOException {
        write(archive().flagsToMake(flags -> true));
        assertThat(SharedClasses.in(jars, command("-XX:+UseZGC")).isMissing()).isTrue();
        assertThat(SharedClasses.in(jars, command("-XX:StartFlightRecording=settings=none")))
                .as("Java would not record")
                .isSameAs(SharedClasses.NONE);
    }

    @Test
    void a_changed_jar_needs_a_new_class_archive() throws IOException {
        write(archive().flagsToMake(flags -> true));
        Files.writeString(jar, "more classes");
        assertThat(archive().isMissing()).isTrue();
    }

    @Test
    void a_jvm_that_cannot_create_a_class_archive_gets_no_archive_flags() {
        assertThat(archive().flagsToMake(flags -> false)).isEmpty();
    }

    @Test
    void the_probe_detects_whether_the_jvm_accepts_a_flag() {
        ServerJvm command = command();
        assertThat(command.javaStartsWith(List.of("-Xlog:cds=off"))).isTrue();
        assertThat(command.javaStartsWith(List.of("-XX:NoSuchFlag=1"))).isFalse();
    }

    @Test
    void class_sharing_is_disabled_for_a_missing_directory_or_an_unsuitable_class_path() {
        assertThat(SharedClasses.in(directory.resolve("nowhere"), command())).isSameAs(SharedClasses.NONE);
        assertThat(SharedClasses.in(jars, classPath(jar + ":" + directory))).isSameAs(SharedClasses.NONE);
        assertThat(SharedClasses.in(jars, classPath(jars.resolve("lost.jar").toString())))
                .isSameAs(SharedClasses.NONE);
        assertThat(SharedClasses.NONE.isMissing()).isFalse();
        assertThat(SharedClasses.NONE.flagsToUse()).isEmpty();
    }

    private SharedClasses archive() {
        return SharedClasses.in(jars, command());
    }

    private ServerJvm command(String... javaOptions) {
        return new ServerJvm(jar.toString(), "64m", List.of(javaOptions), List.of());
    }

    private static ServerJvm classPath(String classPath) {
        return new ServerJvm(classPath, "64m", List.of(), List.of());
    }

    /** As a member does. */
    private static Path write(List<String> flags) throws IOException {
        return Files.writeString(Path.of(nameOf(flags) + "-7.jsa"), "classes");
    }

    private static Path nameOf(List<String> flags) {
        String property = "-Dratiskv.class-archive=";
        return flags.stream()
                .filter(flag -> flag.startsWith(property))
                .map(flag -> Path.of(flag.substring(property.length())))
                .findFirst()
                .orElseThrow();
    }
}
