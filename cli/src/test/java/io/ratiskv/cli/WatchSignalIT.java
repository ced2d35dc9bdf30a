package io.ratiskv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.session.Console;
import io.ratiskv.client.memory.MemoryKv;
import io.ratiskv.testing.Jvms;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stops a watch that runs in a process of its own, over a store in its memory. */
final class WatchSignalIT {
    @TempDir
    Path directory;

    /** kvctl with keys that are there already. */
    public static void main(String[] arguments) {
        MemoryKv db = new MemoryKv();
        db.put("a", "1");
        db.put("b", "1");
        db.put("c", "1");
        Console console = Console.ofProcess();
        int exitCode = Kvctl.run(console, access -> db, arguments);
        console.out().flush();
        System.exit(exitCode);
    }

    @Test
    void sigterm_ends_a_watch_with_exit_code_0_and_prints_the_revision_to_resume_from()
            throws IOException, InterruptedException {
        Process process = watch("a", "--snapshot");
        try (BufferedReader out = process.inputReader(UTF_8)) {
            assertThat(out.readLine()).isEqualTo("2\tSNAPSHOT\ta\t1");
            process.toHandle().destroy();
            assertThat(process.waitFor()).isZero();
            assertThat(out.readLine()).isNull();
        }
        assertThat(notes()).contains("printed everything up to revision 4; continue with --from-revision 5");
    }

    @Test
    void sigterm_waits_for_the_running_exec_command_and_its_failure_sets_the_exit_code()
            throws IOException, InterruptedException {
        Path unsignalled = Files.createFile(directory.resolve("unsignalled"));
        // The last second lets kvctl handle the signal while the command is running.
        String command = "echo $RATISKV_EVENT_KEY; while [ -e '" + unsignalled + "' ]; do sleep 0.05; done;"
                + " sleep 1; echo done; exit 9";
        Process process = watch("--all", "--snapshot", "--exec", command);
        try (BufferedReader out = process.inputReader(UTF_8)) {
            assertThat(out.readLine()).isEqualTo("a");
            process.toHandle().destroy();
            Files.delete(unsignalled);
            assertThat(process.waitFor()).as(this::notes).isEqualTo(1);
            assertThat(out.lines()).containsExactly("done");
        }
        assertThat(notes()).contains("the command exited with 9 for SNAPSHOT a at revision 2");
    }

    private Process watch(String... arguments) throws IOException {
        ProcessBuilder watch = Jvms.process(WatchSignalIT.class, List.of(), "watch", "--endpoints", "127.0.0.1:1");
        watch.command().addAll(List.of(arguments));
        return watch.redirectError(directory.resolve("notes").toFile()).start();
    }

    private String notes() {
        try {
            return Files.readString(directory.resolve("notes"));
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
