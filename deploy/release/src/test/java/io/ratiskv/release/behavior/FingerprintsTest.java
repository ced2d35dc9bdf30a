package io.ratiskv.release.behavior;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
class FingerprintsTest {
    private static final String SOURCE = """
            import static org.assertj.core.api.Assertions.assertThat;
            import org.junit.jupiter.api.*;
            import org.junit.jupiter.params.*;
            import org.junit.jupiter.params.provider.*;
            abstract class Base {
                @Test void inherited() {}
                @Test void removed() {}
            }
            class SomeIT extends Base {
                static final int LIMIT = 10;
                @BeforeEach void start() { System.setProperty("mode", "strict"); }
                static int[] sizes() { return new int[] {20}; }
                int twice(int number) { return number * 2; }
                @ParameterizedTest @MethodSource("sizes") void checked(int given) {
                    // A comment
                    assertThat(twice(given)).as("a description").isGreaterThan(LIMIT);
                }
                @Test void other() { twice(30); }
                @Test @Tag("soak") void slow() {}
                @Test @Disabled @Override void removed() {}
                @Nested class Inner { @Test void nested() {} }
            }
            """;

    private static final String TIMED = """
            import static org.assertj.core.api.Assertions.assertThat;
            import static org.awaitility.Awaitility.await;
            import java.time.Duration;
            import java.util.*;
            import java.util.concurrent.*;
            import org.junit.jupiter.api.*;
            interface Timeouts { Duration TIMEOUT = Duration.ofMinutes(2); }
            @interface Transactional { String timeout(); }
            record Lock(Duration lease, java.time.Instant end) {}
            interface Store {
                Store deadline(Duration deadline);
                Store setting(String name, String value);
                Store longElectionTimeouts();
                Store start(String... options);
                Store delay(Duration delay);
                Duration grant(Duration timeToLive);
            }
            class SomeIT {
                static final Duration SOON = Duration.ofSeconds(10);
                static final int TIMEOUT_SECONDS = 11;
                static final Duration TTL = Duration.ofSeconds(12);
                Store store;
                CompletableFuture<String> call;
                @Transactional(timeout = "24s") @Test void checked() throws Exception {
                    new Lock(Duration.ofSeconds(25), java.time.Instant.now().plus(Duration.ofSeconds(26)));
                    store.deadline(Duration.ofSeconds(13)).setting("raft.election-timeout-min", "14s").start("--ttl=15s");
                    await().atMost(SOON).during(Duration.ofSeconds(16)).until(call::isDone);
                    assertThat(call.get(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isEqualTo("17s");
                    assertThat(call).succeedsWithin(Duration.ofSeconds(18));
                    assertThat(call).satisfies(same -> same.get(1, TimeUnit.MINUTES));
                    Duration lease = Duration.ofSeconds(19);
                    Duration least = Duration.ofSeconds(20);
                    assertThat(store.grant(lease)).isGreaterThan(least);
                    assertThat(store.grant(TTL)).isLessThan(TTL.plus(Duration.ofSeconds(21)));
                    assertThat(store).isEqualTo(store.delay(Duration.ofSeconds(22)));
                    List<Duration> expected = List.of(Duration.ofSeconds(23));
                    assertThat(expected).contains(least);
                    store.grant(Duration.ZERO);
                }
            }
            """;

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "SomeIT|checked|given|twice|LIMIT|start|comment|description, renamed$0, true",
        "30, 31, true",
        "isGreaterThan, isLessThan, false",
        "10, 11, false",
        "20, 21, false",
        "number [*], number +, false",
        "strict, lenient, false"
    })
    void a_test_changes_with_the_code_that_it_uses_but_not_with_its_wording(String from, String to, boolean isSame)
            throws IOException {
        String before = fingerprints(SOURCE).get("SomeIT#checked");

        assertThat(fingerprints(SOURCE.replaceAll(from, to)).containsValue(before))
                .isEqualTo(isSame);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            .atMost(SOON)                                 | ''
            atMost(SOON)                                  | atMost(Timeouts.TIMEOUT)
            TIMEOUT_SECONDS, TimeUnit.SECONDS             | Timeouts.TIMEOUT.toSeconds(), TimeUnit.SECONDS
            1, TimeUnit.MINUTES                           | Timeouts.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS
            Duration.ofSeconds(18)                        | Timeouts.TIMEOUT
            (13)                                          | (60)
            .deadline(Duration.ofSeconds(13))             | ''
            14s                                           | 1m
            .setting("raft.election-timeout-min", "14s")  | ''
            .setting("raft.election-timeout-min", "14s")  | .longElectionTimeouts()
            "--ttl=15s"                                   | "--ttl=60s", "--raft.election-timeout-min=5s"
            (19)                                          | (60)
            24s                                           | 10m
            24s                                           | ${checkout.timeout:10m}
            (25)                                          | (60)
            (26)                                          | (60)
            @Test                                         | @Tag("real-time") @Timeout(900) @Test
            """)
    void a_test_does_not_change_with_its_timeouts(String from, String to) throws IOException {
        assertThat(TIMED).contains(from);

        assertThat(fingerprints(TIMED.replace(from, to))).isEqualTo(fingerprints(TIMED));
    }

    @ParameterizedTest
    @CsvSource({
        "(12), (60)",
        "(16), (1)",
        "17s, 60s",
        "(20), (1)",
        "(21), (60)",
        "(22), (60)",
        "(23), (60)",
        "Duration.ZERO, SOON"
    })
    void a_test_changes_with_a_duration_that_is_expected_or_zero(String from, String to) throws IOException {
        assertThat(fingerprints(TIMED.replace(from, to))).isNotEqualTo(fingerprints(TIMED));
    }

    @Test
    void ordered_tests_change_together() throws IOException {
        String ordered =
                SOURCE.replace("class SomeIT", "@TestMethodOrder(MethodOrderer.MethodName.class) class SomeIT");

        assertThat(fingerprints(ordered.replace("30", "31")).values())
                .doesNotContainAnyElementsOf(fingerprints(ordered).values());
    }

    @Test
    void only_the_tests_that_run_have_a_fingerprint() throws IOException {
        assertThat(fingerprints(SOURCE).keySet())
                .containsOnly("SomeIT#checked", "SomeIT#other", "SomeIT#inherited", "SomeIT$Inner#nested");
    }

    private Map<String, String> fingerprints(String source) throws IOException {
        Path test = Files.writeString(directory.resolve("SomeIT.java"), source);
        ApiUse use = new ApiUse(List.of(test), List.of("-proc:none"), false);
        assertThat(use.error(test)).isEmpty();
        return use.fingerprints(test);
    }
}
