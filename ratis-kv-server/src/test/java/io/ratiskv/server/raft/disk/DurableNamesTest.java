package io.ratiskv.server.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableNamesTest {
    @TempDir
    Path directory;

    private int syncs;

    @Test
    void a_directory_is_synced_after_every_change_and_not_again_while_unchanged() throws IOException {
        DurableNames names = new DurableNames(directory, ignored -> syncs++, System::nanoTime);
        for (int i = 0; i < 3; i++) {
            Files.createFile(directory.resolve("file" + i));
            int before = syncs;
            names.sync();
            assertThat(syncs).as("after a change").isEqualTo(before + 1);
            // Another change may still get the same time; once none can, there is nothing to do.
            int last;
            do {
                last = syncs;
                LockSupport.parkNanos(1_000_000);
                names.sync();
            } while (syncs > last);
            names.sync();
            assertThat(syncs).isEqualTo(last);
        }
    }

    @Test
    void a_change_within_the_same_second_is_synced_when_timestamps_have_second_resolution() throws IOException {
        AtomicLong nanos = new AtomicLong();
        DurableNames names = new DurableNames(directory, ignored -> syncs++, nanos::get);
        changeAtSecond(7);
        names.sync();
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(900));
        names.sync();
        changeAtSecond(7);
        names.sync();
        assertThat(syncs).isEqualTo(3);

        nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
        names.sync();
        names.sync();
        assertThat(syncs).isEqualTo(4);
    }

    @Test
    @SuppressWarnings("DistinctVarargsChecker") // Each call has its own result.
    void syncs_in_the_background_overlap_and_complete_with_the_disk() {
        AtomicInteger begun = new AtomicInteger();
        CompletableFuture<Void> disk = new CompletableFuture<>();
        DurableNames names = new DurableNames(
                directory,
                ignored -> {
                    begun.incrementAndGet();
                    disk.join();
                    throw new IOException("the disk has failed");
                },
                System::nanoTime);

        CompletableFuture<Object> either = CompletableFuture.anyOf(names.syncInBackground(), names.syncInBackground());
        await().until(() -> begun.get() == 2);
        assertThat(either).isNotDone();

        disk.complete(null);
        assertThatThrownBy(either::join).hasRootCauseMessage("the disk has failed");
    }

    private void changeAtSecond(long second) throws IOException {
        Files.createTempFile(directory, "log", "");
        Files.setLastModifiedTime(directory, FileTime.from(second, TimeUnit.SECONDS));
    }
}
