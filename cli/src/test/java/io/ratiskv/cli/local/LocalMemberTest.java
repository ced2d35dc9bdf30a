package io.ratiskv.cli.local;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.testing.Jvms;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Processes and their files, with {@code sleep} as the member. */
final class LocalMemberTest {
    private static final ClusterLayout.Place PLACE = new ClusterLayout.Place("n1", 17_101, 17_201);

    @TempDir
    Path directory;

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void a_started_member_is_found_again_and_gone_once_killed() {
        LocalMember member = new LocalMember(PLACE, directory);
        assertThat(member.process()).isEmpty();
        ProcessHandle started = member.start(List.of("/bin/sleep", "600"));
        try {
            assertThat(new LocalMember(PLACE, directory).process()).contains(started);
        } finally {
            started.destroyForcibly();
        }
        assertThat(Processes.awaitExit(started, TIMEOUT)).isTrue();
        assertThat(member.process()).isEmpty();
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void the_last_log_lines_cover_only_the_latest_start_of_a_member() throws Exception {
        LocalMember first = new LocalMember(PLACE, directory);
        Processes.awaitExit(first.start(List.of("/bin/sh", "-c", "echo foo is unknown; exit 2")), TIMEOUT);
        assertThat(first.hasRefusedItsSettings()).isTrue();
        assertThat(first.lastLogLines(10)).containsExactly("foo is unknown");
        LocalMember second = new LocalMember(PLACE, directory);
        Processes.awaitExit(second.start(List.of("/bin/sh", "-c", "echo the disk is full; exit 1")), TIMEOUT);
        assertThat(second.hasRefusedItsSettings()).isFalse();
        assertThat(second.lastLogLines(10)).containsExactly("the disk is full");
        assertThat(new LocalMember(PLACE, directory).lastLogLines(10)).hasSize(2);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void a_new_data_directory_is_for_its_owner_only() throws IOException {
        LocalMember member = new LocalMember(PLACE, directory.resolve("n1"));
        Processes.awaitExit(member.start(List.of("/bin/sh", "-c", "exit 0")), TIMEOUT);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(member.data())))
                .isEqualTo("rwx------");
    }

    @Test
    void stack_frames_do_not_displace_the_line_with_the_remedy() throws IOException {
        LocalMember member = new LocalMember(PLACE, directory);
        String frames = "\tat a.B.c(B.java:1)\n".repeat(20) + "\t... 5 common frames omitted\n";
        Files.writeString(member.log(), "ERROR Free space.\n" + frames + "Caused by: full\n" + frames);

        assertThat(member.lastLogLines(10)).containsExactly("ERROR Free space.", "Caused by: full");
    }

    @Test
    void a_pid_file_left_behind_does_not_make_another_process_the_member() throws IOException {
        LocalMember member = new LocalMember(PLACE, directory);
        ProcessHandle self = ProcessHandle.current();
        long start = self.info().startInstant().orElseThrow().toEpochMilli();
        Files.writeString(directory.resolve("pid"), self.pid() + " " + start + "\n");
        assertThat(member.process()).contains(self);
        // After a reboot the process ID belongs to another process, which has a different start time.
        Files.writeString(directory.resolve("pid"), self.pid() + " " + (start - 60_000) + "\n");
        assertThat(member.process()).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_member_is_still_found_after_the_clock_was_set() throws IOException {
        LocalMember member = new LocalMember(PLACE, directory);
        ProcessHandle started = member.start(List.of("/bin/sleep", "600"));
        try {
            // In Java, the start time of a process appears to change when the clock is set.
            Path file = directory.resolve("pid");
            String[] words = Files.readString(file).strip().split(" ");
            words[1] = Long.toString(Long.parseLong(words[1]) - 3_600_000);
            Files.writeString(file, String.join(" ", words) + "\n");
            assertThat(member.process()).contains(started);
            words[2] = "17@another-boot";
            Files.writeString(file, String.join(" ", words) + "\n");
            assertThat(member.process()).isEmpty();
        } finally {
            started.destroyForcibly();
        }
    }

    @Test
    void data_locked_by_a_running_process_is_not_wiped() throws Exception {
        ClusterDirectory place = new ClusterDirectory(directory);
        ClusterProcesses cluster = new ClusterProcesses(place, place.create(1, 7_101));
        Path lock = Files.createDirectories(place.data("n1")).resolve("lock");
        Files.createFile(lock);
        Process holder =
                Jvms.process(DataHolder.class, List.of(), lock.toString()).start();
        try {
            assertThat(holder.inputReader().readLine()).isEqualTo("held");
            assertThatThrownBy(cluster::wipe).hasMessage("members are still running: n1");
        } finally {
            holder.destroyForcibly().waitFor();
        }
        cluster.wipe();
        assertThat(place.data("n1")).doesNotExist();
    }

    /** Holds a lock as a member does, until it is killed. */
    static final class DataHolder {
        public static void main(String[] arguments) throws Exception {
            try (FileChannel file = FileChannel.open(Path.of(arguments[0]), StandardOpenOption.WRITE);
                    FileLock lock = file.lock()) {
                System.out.println(lock.isValid() ? "held" : "not held");
                new CountDownLatch(1).await();
            }
        }
    }

    @Test
    void an_unreadable_pid_file_is_named() throws IOException {
        Files.writeString(directory.resolve("pid"), "nonsense");
        assertThatThrownBy(() -> new LocalMember(PLACE, directory).process())
                .isInstanceOf(LocalClusterException.class)
                .hasMessageContaining(directory.resolve("pid").toString());
    }

    @Test
    void a_port_in_use_is_reported_with_its_purpose() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ClusterLayout.Place place = new ClusterLayout.Place("n2", free.getLocalPort(), taken.getLocalPort());
            free.close();
            assertThatThrownBy(() -> PortCheck.requireFree(place, false))
                    .isInstanceOf(LocalClusterException.class)
                    .hasMessageStartingWith("port " + taken.getLocalPort() + " (Raft port of n2) is in use");
        }
    }

    @Test
    void two_concurrent_calls_do_not_start_the_same_cluster() {
        ClusterLock held = ClusterLock.acquire(directory);
        try {
            // Within one JVM the second attempt throws; between processes it returns null.
            assertThatThrownBy(() -> ClusterLock.acquire(directory))
                    .isInstanceOfAny(LocalClusterException.class, java.nio.channels.OverlappingFileLockException.class);
        } finally {
            held.close();
        }
        ClusterLock.acquire(directory).close();
    }

    @Test
    void a_cluster_layout_is_read_back_unchanged_and_wipe_removes_the_whole_directory() throws IOException {
        ClusterDirectory place = new ClusterDirectory(directory.resolve("c"));
        assertThat(place.read()).isEmpty();
        ClusterLayout made = place.create(3, 7_101);
        assertThat(place.read()).contains(made);
        assertThat(made.peers())
                .isEqualTo("n1=127.0.0.1:7201/127.0.0.1:7101,n2=127.0.0.1:7202/127.0.0.1:7102,"
                        + "n3=127.0.0.1:7203/127.0.0.1:7103");
        Files.createDirectories(place.member("n2").resolve("data/raft"));
        Files.writeString(place.member("n2").resolve("data/raft/log"), "x");
        new ClusterProcesses(place, made).wipe();
        assertThat(directory.resolve("c")).doesNotExist();
    }

    @Test
    void wipe_keeps_files_that_do_not_belong_to_the_cluster() throws IOException {
        ClusterDirectory place = new ClusterDirectory(directory);
        ClusterLayout made = place.create(1, 7_101);
        Files.writeString(directory.resolve("thesis.txt"), "years of work");
        new ClusterProcesses(place, made).wipe();
        assertThat(directory.resolve("thesis.txt")).exists();
        assertThat(place.read()).isEmpty();
    }

    @Test
    void a_foreign_properties_file_is_rejected_with_the_missing_property() throws IOException {
        Files.writeString(directory.resolve("cluster.properties"), "nodes=3\n");
        assertThatThrownBy(() -> new ClusterDirectory(directory).read())
                .isInstanceOf(LocalClusterException.class)
                .hasMessageContaining("'cluster.id' is missing");
    }
}
