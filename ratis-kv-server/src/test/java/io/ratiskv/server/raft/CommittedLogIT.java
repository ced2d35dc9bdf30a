package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.protocol.ArchivedEntry;
import io.ratiskv.server.command.CommandBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an archiver that was away can still read from members on real Ratis. */
class CommittedLogIT {
    /** The entries fill several segments. */
    private static final int ENTRIES = 30;

    private static final int VALUE_BYTES = 40_000;

    @TempDir
    Path directory;

    @Test
    void the_log_is_retained_across_snapshots_and_a_restart_until_it_is_archived() throws Exception {
        try (LocalGroup group = new LocalGroup(directory, 1)) {
            group.start("n1").committedLog().unarchived().archived("archive", 0);
            writeAndPurge(group, 0);
            group.stop("n1");
            CommittedLog log = group.start("n1").committedLog();
            writeAndPurge(group, ENTRIES);

            assertThat(keysFrom(log, 0)).isEqualTo(keys(2 * ENTRIES));

            log.unarchived()
                    .archived("archive", group.member("n1").log().status().appliedIndex());
            assertThat(log.read(0, Long.MAX_VALUE, 1)).isEmpty();
        }
    }

    @Test
    void the_unarchived_log_is_dropped_when_it_exceeds_its_limit_or_disk_space_is_low() throws Exception {
        try (LocalGroup group = new LocalGroup(directory, 1)) {
            CommittedLog log = group.start("n1").committedLog();
            log.unarchived().limit(300_000);
            log.unarchived().archived("archive", 0);
            writeAndPurge(group, 0);
            assertThat(log.read(0, Long.MAX_VALUE, 1)).isEmpty();
            assertThat(log.unarchived().bytes()).isZero();

            long position = group.member("n1").log().status().appliedIndex();
            log.unarchived().limit(Long.MAX_VALUE);
            log.unarchived().archived("archive", position);
            writeAndPurge(group, ENTRIES);
            assertThat(keysFrom(log, position + 1)).hasSize(ENTRIES);
            log.diskIsShort(true);
            assertThat(log.read(position + 1, Long.MAX_VALUE, 1)).isEmpty();
        }
    }

    @Test
    void an_entry_that_is_written_but_not_committed_is_not_returned() throws Exception {
        try (LocalGroup group = new LocalGroup(directory, 2)) {
            group.start("n1");
            group.start("n2");
            group.put("key0", 1);
            RatisMember leader = group.member(group.leader());
            long written = leader.division().getRaftLog().getFlushIndex();
            group.stop(group.leader().equals("n1") ? "n2" : "n1");

            var uncommitted = group.propose("key1", 1);
            await().until(() -> leader.division().getRaftLog().getFlushIndex() > written);

            assertThat(keysFrom(leader.committedLog(), 0)).isEqualTo(keys(1));
            uncommitted.cancel(false);
        }
    }

    private static void writeAndPurge(LocalGroup group, int first) throws Exception {
        RatisMember member = group.member(group.leader());
        long before = member.log().status().appliedIndex();
        for (int i = first; i < first + ENTRIES; i++) {
            group.put("key" + i, VALUE_BYTES);
        }
        member.snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        await().until(() -> member.division().getRaftLog().getStartIndex() > before + ENTRIES / 2);
    }

    private static List<String> keysFrom(CommittedLog log, long first) throws IOException {
        List<String> keys = new ArrayList<>();
        for (long next = first; ; ) {
            List<ArchivedEntry> entries =
                    log.read(next, Long.MAX_VALUE, 100_000).orElseThrow();
            if (entries.isEmpty()) {
                return keys;
            }
            for (ArchivedEntry entry : entries) {
                CommandBatch.parseFrom(entry.getData())
                        .getCommandsList()
                        .forEach(command -> keys.add(command.getPut().getKey().toStringUtf8()));
            }
            next += entries.size();
        }
    }

    private static List<String> keys(int count) {
        return IntStream.range(0, count).mapToObj(i -> "key" + i).toList();
    }
}
