package io.ratiskv.cli.archive;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** What the archive requires of every target. */
abstract class ArchiveTargetContract {
    private static final byte[] CONTENT = "content".getBytes(UTF_8);

    /** Returns the target at a path that no other test uses. */
    abstract ArchiveTarget target(String path);

    @Test
    void an_object_is_created_once_and_its_name_is_free_again_after_a_delete() throws IOException {
        ArchiveTarget target = target("once");
        assertThat(target.read("log/1")).isEmpty();
        target.delete("log/1");

        assertThat(target.create("log/1", CONTENT)).isTrue();
        assertThat(target.create("log/1", new byte[1])).isFalse();
        assertThat(target.read("log/1")).hasValue(CONTENT);

        target.delete("log/1");
        assertThat(target.read("log/1")).isEmpty();
        assertThat(target.list("log/", "")).isEmpty();
        assertThat(target.create("log/1", new byte[0])).isTrue();
        assertThat(target.read("log/1")).hasValue(new byte[0]);
    }

    @Test
    void a_large_object_is_read_back_and_a_second_create_of_its_name_is_rejected() throws IOException {
        ArchiveTarget target = target("large");
        byte[] content = new byte[17 << 20];
        new Random(1).nextBytes(content);

        assertThat(target.create("files/a", content)).isTrue();
        assertThat(target.create("files/a", content)).isFalse();
        assertThat(target.read("files/a").orElseThrow()).isEqualTo(content);
    }

    @Test
    void a_listing_is_recursive_sorted_limited_to_its_folder_and_starts_after_the_given_name() throws IOException {
        ArchiveTarget target = target("listing");
        List<String> names = List.of("log/00/1", "log/00/2", "log/00/3", "log/01/1", "log/01/2", "log/03/1", "log/04");
        for (String name : names) {
            target.create(name, CONTENT);
        }
        target.create("logs/1", CONTENT);
        target.create("archive", CONTENT);
        target("listing-2").create("log/05", CONTENT);

        assertThat(target.list("bases/", "")).isEmpty();
        List<String> starts = new ArrayList<>(names);
        starts.addAll(List.of("", "a", "log/", "log/00/", "log/00/25", "log/02/1", "log/9", "z"));
        for (String after : starts) {
            assertThat(target.list("log/", after))
                    .as("after '%s'", after)
                    .isEqualTo(names.stream()
                            .filter(name -> name.compareTo(after) > 0)
                            .toList());
        }
    }

    @Test
    void of_concurrent_creates_of_one_name_exactly_one_succeeds_and_its_content_is_stored() throws Exception {
        // SeaweedFS admits one writer of a name each second.
        int writers = 3;
        ArchiveTarget target = target("race");
        ExecutorService threads = Executors.newFixedThreadPool(writers);
        try {
            for (int round = 0; round < 2; round++) {
                String name = "log/" + round;
                CyclicBarrier start = new CyclicBarrier(writers);
                List<Callable<Boolean>> creates = new ArrayList<>();
                for (int writer = 0; writer < writers; writer++) {
                    byte[] content = new byte[10_000 + writer];
                    creates.add(() -> {
                        start.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                        return target.create(name, content);
                    });
                }
                List<Boolean> outcomes = new ArrayList<>();
                for (Future<Boolean> outcome : threads.invokeAll(creates, TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                    outcomes.add(outcome.get());
                }
                assertThat(outcomes).containsOnlyOnce(true);
                assertThat(target.read(name).orElseThrow()).hasSize(10_000 + outcomes.indexOf(true));
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
