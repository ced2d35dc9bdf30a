package io.ratiskv.server.compaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.protocol.PeekRequest;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateCensus;
import io.ratiskv.server.mvcc.ChangeQuery;
import io.ratiskv.server.mvcc.HistoryPosition;
import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.mvcc.RangeCursor;
import io.ratiskv.server.mvcc.RangePage;
import io.ratiskv.server.mvcc.RangeQuery;
import io.ratiskv.server.mvcc.ReadView;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies 30 days of a steady load to a store that retains a week of history. Everything that it holds must level
 * off once that week has passed, and requests must cost as much on the last day as on the second. It counts rows and
 * bytes, never time. {@link DurationSettingsTest} covers other durations.
 */
class AgingTest {
    private static final int DAYS = 30;
    private static final int RETAINED_DAYS = 7;

    /** Sizes are compared between two weeks without a restart, which would hide a leak. */
    private static final int EARLY_WEEK = 9;

    private static final int LATE_WEEK = 23;

    @TempDir
    Path parent;

    // Indexed by day.
    private final Map<String, long[]> sizes = new TreeMap<>();
    private final Map<String, long[]> costs = new TreeMap<>();
    private final SoftAssertions softly = new SoftAssertions();

    @Test
    @Tag("extended")
    void a_store_that_is_a_month_old_behaves_like_a_new_one() {
        age(Duration.ofMinutes(1));
    }

    @Test
    @Tag("soak")
    void a_store_behaves_like_a_new_one_after_a_million_sessions() {
        age(Duration.ofMillis(2_500));
    }

    @Test
    @Tag("extended")
    void compactions_do_not_become_slower_in_a_store_with_too_few_writes_for_a_flush() {
        try (SimulatedMember member = new SimulatedMember(parent, Duration.ofMinutes(1))) {
            Runnable oneHour = () -> {
                for (int i = 0; i < 720; i++) {
                    member.advance(Duration.ofSeconds(5));
                    member.apply("put { key: 'heartbeat' }");
                    member.compact();
                }
            };
            long first = StateCensus.keysComparedBy(member.state(), oneHour);
            oneHour.run();
            long third = StateCensus.keysComparedBy(member.state(), oneHour);

            assertThat(third).isLessThan(2 * first);
        }
    }

    private void age(Duration step) {
        try (SimulatedMember member = new SimulatedMember(parent, Duration.ofDays(RETAINED_DAYS))) {
            SteadyLoad load = new SteadyLoad(member, step);
            List<Long> hourlyRevisions = new ArrayList<>();
            for (int day = 1; day <= DAYS; day++) {
                if (day == 2 || day == DAYS) {
                    member.restart();
                } else if (day == 4 || day == RETAINED_DAYS + 1) {
                    member.restartFromSnapshot();
                }
                for (int hour = 0; hour < 24; hour++) {
                    long hourAgo = member.state().revision();
                    hourlyRevisions.add(hourAgo);
                    runOneHour(member, load, step, day);
                    if (day == 2 || day == DAYS) {
                        measureRequests(member, day, hourAgo);
                    }
                    if (hour % 3 == 2) {
                        // As a snapshot does. At this rate, RocksDB replaces its MANIFEST in every week.
                        member.state().flush();
                    }
                }
                if (isInWeek(day, EARLY_WEEK) || isInWeek(day, LATE_WEEK)) {
                    measureSizes(member, day);
                }
                if (day > RETAINED_DAYS) {
                    int oldestHour = 24 * (day - RETAINED_DAYS);
                    softly.assertThat(member.state().compactRevision())
                            .as("the compact revision on day %d", day)
                            .isBetween(hourlyRevisions.get(oldestHour - 2), hourlyRevisions.get(oldestHour));
                }
            }
        }
        assertThat(sizes).containsKeys("objects in HistoryTimes.samples", "bytes of files MANIFEST-N");
        sizes.forEach(this::assertLevelsOff);
        costs.forEach(this::assertCostsTheSame);
        softly.assertAll();
    }

    private void runOneHour(SimulatedMember member, SteadyLoad load, Duration step, int day) {
        measure(
                member,
                day,
                "the load and its compaction",
                () -> {
                    for (long left = Duration.ofHours(1).dividedBy(step) - 1; left >= 0; left--) {
                        member.advance(step);
                        load.step();
                        if (left % 30 == 0) {
                            member.compact();
                        }
                    }
                },
                sizes);
    }

    private void measureSizes(SimulatedMember member, int day) {
        member.state().flush();
        awaitRest(member);
        StateCensus.sizes(member.state(), member.directory()).forEach((name, size) -> add(sizes, name, day, size));
    }

    private void measureRequests(SimulatedMember member, int day, long hourAgo) {
        ReplicatedState state = member.state();
        Map<String, Runnable> requests = new LinkedHashMap<>();
        requests.put(
                "listing the sessions",
                () -> assertThat(list(state, "session/", 0)).isEqualTo(SteadyLoad.SESSIONS));
        requests.put("listing the sessions of an hour ago", () -> list(state, "session/", hourAgo));
        requests.put(
                "counting the sessions in a transaction",
                () -> member.apply(
                        "txn { success { range { key: 'session/' range_end: 'session0' count_only: true } } }"));
        requests.put("listing the waiters of the lock", () -> list(state, "lock/", 0));
        requests.put("listing the expiring keys", () -> list(state, "cache/", 0));
        requests.put("reading the hot key of an hour ago", () -> list(state, "hot", hourAgo));
        requests.put("resuming a watch of the hot key", () -> watch(state, "hot", hourAgo));
        requests.put("resuming a watch of the lock", () -> watch(state, "lock/", hourAgo));
        requests.put(
                "resuming a quiet watch from the oldest revision",
                () -> watch(state, "config/", state.compactRevision()));
        requests.put(
                "peeking at a dead letter",
                () -> assertThat(state.queues()
                                .peek(
                                        PeekRequest.newBuilder()
                                                .setQueue("dead")
                                                .setLimit(1)
                                                .build(),
                                        state.logTimeMillis()))
                        .isPresent());
        awaitRest(member);
        requests.forEach((name, request) -> measure(member, day, name, request, costs));
    }

    /** In real time, RocksDB would have had an hour for its background work. */
    private static void awaitRest(SimulatedMember member) {
        await().pollInterval(Duration.ofMillis(2)).until(() -> StateCensus.isAtRest(member.state()));
    }

    private static void measure(
            SimulatedMember member, int day, String name, Runnable work, Map<String, long[]> series) {
        add(series, "rows examined by " + name, day, StateCensus.rowsExaminedBy(member.state(), work));
    }

    private static void add(Map<String, long[]> series, String name, int day, long amount) {
        series.computeIfAbsent(name, any -> new long[DAYS + 1])[day] += amount;
    }

    /** Sizes fluctuate, so the late mean is compared with the early peak. Steady growth gives a ratio of 1.7. */
    private void assertLevelsOff(String name, long[] days) {
        long early = Arrays.stream(days, EARLY_WEEK, EARLY_WEEK + 7).max().orElseThrow();
        long late = Arrays.stream(days, LATE_WEEK, LATE_WEEK + 7).sum() / 7;
        softly.assertThat(late)
                .as("%s, by day: %s", name, Arrays.toString(days))
                .isLessThanOrEqualTo(early * 5 / 4 + noise(name));
    }

    /** The number of deletion markers depends on when RocksDB has last compacted. History has grown fivefold. */
    private void assertCostsTheSame(String name, long[] days) {
        long second = days[2] / 24;
        softly.assertThat(days[DAYS] / 24)
                .as("%s, which were %d on the second day", name, second)
                .isLessThanOrEqualTo(second * 3 / 2 + noise(name));
    }

    private static long noise(String name) {
        return name.startsWith("bytes") ? 1_024 : 16;
    }

    private static boolean isInWeek(int day, int firstDay) {
        return day >= firstDay && day < firstDay + 7;
    }

    private static int list(ReplicatedState state, String prefix, long revision) {
        try (ReadView view = state.readAt(revision);
                RangeCursor cursor = view.range(RangeQuery.all(keys(prefix)))) {
            int keys = 0;
            RangePage page;
            do {
                page = cursor.next(1 << 20);
                keys += page.keyVersions().size();
            } while (!page.isLast());
            return keys;
        }
    }

    private static void watch(ReplicatedState state, String prefix, long afterRevision) {
        ChangeQuery query = new ChangeQuery(keys(prefix), true, true, false, false);
        HistoryPosition position = HistoryPosition.after(afterRevision);
        while (position.revision() <= state.revision()) {
            position = state.changes()
                    .read(query, position, state.revision(), 1 << 20)
                    .next();
        }
    }

    /** A prefix if it ends with a slash, and otherwise one key. */
    private static KeyInterval keys(String name) {
        byte[] key = name.getBytes(UTF_8);
        return name.endsWith("/")
                ? KeyInterval.of(key, name.replace('/', '0').getBytes(UTF_8))
                : KeyInterval.single(key);
    }
}
