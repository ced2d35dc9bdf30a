package io.ratiskv.server.audit;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuditLogTest {
    private static final AuditEvent.Actor ANN = new AuditEvent.Actor(false, "ann", "10.0.0.7");
    private static final long NOON = 1_700_000_000_123L;

    @TempDir
    Path directory;

    @Test
    void an_event_is_a_line_that_names_the_user_and_the_action() throws Exception {
        AuditLog log = open(AuditLevel.WRITES);
        log.record(new AuditEvent(ANN, on("put", "orders/7", ""), "ok"), 42);
        log.close(TIMEOUT.toMillis());
        assertThat(lines(0))
                .containsExactly("{\"time\":\"2023-11-14T22:13:20.123Z\",\"user\":\"ann\",\"address\":\"10.0.0.7\","
                        + "\"request\":\"put\",\"key\":\"orders/7\",\"outcome\":\"ok\",\"revision\":42}");
    }

    @Test
    void equal_events_within_a_second_are_one_line_with_a_count() throws Exception {
        AuditLog log = open(AuditLevel.CHANGES);
        for (int i = 0; i < 50_000; i++) {
            log.record(new AuditEvent(ANN, on("put", "secret", ""), "permission_denied"), 0);
        }
        log.record(new AuditEvent(ANN, on("put", "other", ""), "permission_denied"), 0);
        log.close(TIMEOUT.toMillis());
        assertThat(log.lost()).isZero();
        List<String> refused = Files.readAllLines(directory.resolve("refused.jsonl"));
        assertThat(String.join("", refused)).contains("\"key\":\"other\"");
        assertThat(refused.stream().mapToLong(AuditLogTest::count).sum()).isEqualTo(50_001);
        assertThat(refused).hasSizeLessThan(20);
    }

    @Test
    void merged_events_list_unknown_user_names_up_to_a_size_limit() throws Exception {
        AuditEvent login = new AuditEvent(new AuditEvent.Actor(false, "", "10.0.0.7"), on("login", "", ""), "no");
        AuditLog log = new AuditLog(AuditLevel.CHANGES, new AuditFiles(directory, 1 << 20), () -> NOON);
        for (int i = 0; i < 1_000; i++) {
            log.record(login, i % 2 == 0 ? "a\"" : "n".repeat(10_000) + i);
        }
        log.start();
        log.close(TIMEOUT.toMillis());
        assertThat(Files.readString(directory.resolve("refused.jsonl")))
                .isEqualTo("{\"time\":\"2023-11-14T22:13:20.123Z\",\"address\":\"10.0.0.7\",\"request\":\"login\","
                        + "\"unknown_users\":[\"a\\\"\",\"" + "n".repeat(64)
                        + "\"],\"outcome\":\"no\",\"count\":1000}\n");
        assertThat(log.lost()).isZero();
    }

    @Test
    void a_flood_of_refusals_does_not_rotate_successful_changes_out_of_the_log() throws Exception {
        AuditLog log = AuditLog.open(AuditLevel.CHANGES, new AuditFiles(directory, 20_000), () -> NOON);
        log.record(new AuditEvent(ANN, on("add_user", "", ""), "ok"), 0);
        for (int i = 0; i < AuditLog.REFUSED_MAX; i++) {
            log.record(new AuditEvent(ANN, on("put", "k" + i, ""), "permission_denied"), 0);
        }
        log.close(TIMEOUT.toMillis());
        assertThat(lines(0)).first().asString().contains("add_user");
        try (Stream<Path> all = Files.list(directory)) {
            assertThat(all).hasSize(1 + AuditFiles.FILES_MAX);
        }
    }

    @Test
    void names_and_keys_cannot_write_lines_or_move_a_terminal() throws Exception {
        String forged = "x\",\"outcome\":\"ok\"}\n{\\ \u001b[2J \u202e \u2028 Zo\u00eb";
        AuditLog log = open(AuditLevel.CHANGES);
        log.record(new AuditEvent(new AuditEvent.Actor(false, forged, ""), on("login", "", ""), "ok"), 0);
        log.record(
                new AuditEvent(
                        ANN,
                        AuditEvent.Action.on(
                                "put", ByteString.copyFrom(new byte[] {'a', (byte) 0xff, 0}), ByteString.EMPTY),
                        "ok"),
                0);
        log.close(TIMEOUT.toMillis());
        assertThat(lines(0)).hasSize(2);
        assertThat(lines(0).get(0))
                .contains("\"user\":\"x\\\",\\\"outcome\\\":\\\"ok\\\"}\\\\x0a{\\\\\\\\ \\\\x1b[2J "
                        + "\\\\xe2\\\\x80\\\\xae \\\\xe2\\\\x80\\\\xa8 Zo\u00eb\"");
        assertThat(lines(0).get(1)).contains("\"key\":\"a\\\\xff\\\\x00\"");
    }

    @Test
    void long_names_are_truncated_when_the_event_is_created() {
        String name = "n".repeat(1_000_000);
        AuditEvent event = new AuditEvent(
                new AuditEvent.Actor(false, name, ""),
                AuditEvent.Action.on("add_user", name, name),
                "invalid_argument");
        assertThat(event.actor().name()).hasSize(512);
        assertThat(event.action().target()).hasSize(512);
        assertThat(event.action().detail()).hasSize(512);
    }

    @Test
    void a_long_key_is_cut_off() throws Exception {
        AuditLog log = open(AuditLevel.CHANGES);
        log.record(new AuditEvent(ANN, on("put", "k".repeat(16_000), ""), "ok"), 1);
        log.close(TIMEOUT.toMillis());
        assertThat(lines(0).get(0)).hasSizeLessThan(700);
    }

    @Test
    void the_newest_files_are_kept_and_no_line_is_torn() throws IOException {
        AuditFiles files = new AuditFiles(directory, 1_000);
        List<String> written = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            List<String> some = IntStream.range(i * 5, i * 5 + 5)
                    .mapToObj(n -> n + "-".repeat(90) + "\n")
                    .toList();
            files.append(some);
            some.forEach(line -> written.add(line.strip()));
        }
        List<String> kept = new ArrayList<>();
        for (int age = AuditFiles.FILES_MAX - 1; age >= 0; age--) {
            assertThat(Files.size(file(age))).isLessThanOrEqualTo(1_000);
            kept.addAll(lines(age));
        }
        assertThat(kept)
                .hasSizeGreaterThan(70)
                .isEqualTo(written.subList(written.size() - kept.size(), written.size()));
        try (Stream<Path> all = Files.list(directory)) {
            assertThat(all).hasSize(AuditFiles.FILES_MAX);
        }
    }

    @Test
    void events_lost_to_a_disk_failure_are_counted_and_reported_in_the_log() throws Exception {
        Path disk = directory.resolve("disk");
        Files.writeString(disk, "a file where the directory should be");
        AuditLog log = AuditLog.open(AuditLevel.CHANGES, new AuditFiles(disk, 1 << 20), () -> NOON);
        // This many are written together.
        for (int i = 0; i < AuditLog.EVENTS_MAX / 2; i++) {
            log.record(new AuditEvent(ANN, on("put", "k" + i, ""), "permission_denied"), 0);
        }
        await().until(() -> log.lost() >= AuditLog.EVENTS_MAX / 2);
        Files.delete(disk);
        log.record(new AuditEvent(ANN, on("login", "", ""), "ok"), 0);
        log.close(TIMEOUT.toMillis());
        assertThat(log.lost()).isEqualTo(AuditLog.EVENTS_MAX / 2);
        // The periodic write may report the loss before the next event.
        assertThat(Files.readAllLines(disk.resolve("audit.jsonl")))
                .hasSize(2)
                .containsOnlyOnce("{\"time\":\"2023-11-14T22:13:20.123Z\",\"lost\":4096}");
    }

    @Test
    void recording_does_not_wait_for_a_slow_disk() {
        AuditLog neverWritten = new AuditLog(AuditLevel.CHANGES, new AuditFiles(directory, 1 << 20), () -> NOON);
        for (int i = 0; i < AuditLog.REFUSED_MAX + 7; i++) {
            neverWritten.record(new AuditEvent(ANN, on("put", "k" + i, ""), "permission_denied"), 0);
        }
        neverWritten.record(new AuditEvent(ANN, on("put", "k0", ""), "permission_denied"), 0);
        assertThat(neverWritten.lost()).isEqualTo(7);
        for (int i = AuditLog.REFUSED_MAX; i < AuditLog.EVENTS_MAX + 3; i++) {
            neverWritten.record(new AuditEvent(ANN, on("put", "k" + i, ""), "ok"), 0);
        }
        assertThat(neverWritten.lost()).isEqualTo(7 + 3);
    }

    @Test
    void level_off_creates_no_audit_directory() throws Exception {
        AuditLog log = AuditLog.open(AuditLevel.OFF, directory.resolve("audit"));
        log.record(new AuditEvent(ANN, on("login", "", ""), "ok"), 0);
        log.close(TIMEOUT.toMillis());
        assertThat(directory.resolve("audit")).doesNotExist();
    }

    @Test
    void a_higher_audit_level_covers_a_lower_level_but_not_the_reverse() {
        assertThat(AuditLevel.WRITES.covers(AuditLevel.CHANGES)).isTrue();
        assertThat(AuditLevel.CHANGES.covers(AuditLevel.WRITES)).isFalse();
        assertThat(AuditLevel.OFF.covers(AuditLevel.CHANGES)).isFalse();
    }

    private AuditLog open(AuditLevel level) {
        return AuditLog.open(level, new AuditFiles(directory, 1 << 20), () -> NOON);
    }

    private static AuditEvent.Action on(String request, String key, String rangeEnd) {
        return AuditEvent.Action.on(request, ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(rangeEnd));
    }

    private static long count(String line) {
        int at = line.indexOf("\"count\":");
        return at < 0 ? 1 : Long.parseLong(line.substring(at + 8, line.indexOf('}', at)));
    }

    private Path file(int age) {
        return directory.resolve(age == 0 ? "audit.jsonl" : "audit." + age + ".jsonl");
    }

    private List<String> lines(int age) throws IOException {
        return Files.readAllLines(file(age));
    }
}
