package io.ratiskv.server.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.WatchControlRequest;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.server.live.WatchChecker.Wish;
import io.ratiskv.server.live.WatchedState.Client;
import io.ratiskv.server.testing.WeakWatches;
import io.ratiskv.server.watch.WatchLimits;
import io.ratiskv.server.watch.WatchParts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.constraints.LongRange;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Watches in whatever order things happen, against a plain model. */
class WatchPropertiesTest {
    @Property(tries = 20, edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
    void every_watch_receives_exactly_the_events_of_a_reference_model(@ForAll @LongRange(min = 0) long seed) {
        try (Story story = new Story(new Random(seed), WatchParts.STANDARD)) {
            story.run(120);
        }
    }

    /** Each mechanism is needed: without it the checker finds something wrong, and soon. */
    @ParameterizedTest
    @MethodSource("weakWatches")
    void the_model_check_detects_each_deliberately_broken_watch_implementation(String what, WatchParts weak) {
        assertThatThrownBy(() -> {
                    for (long seed = 0; seed < 300; seed++) {
                        try (Story story = new Story(new Random(seed), weak)) {
                            story.run(120);
                        }
                    }
                })
                .as(what)
                .isInstanceOf(AssertionError.class);
    }

    static Stream<Arguments> weakWatches() {
        return Stream.of(
                Arguments.of("begin to read one revision late", WeakWatches.resumingOffByOne()),
                Arguments.of("read over what is compacted", WeakWatches.compactionOffByOne()),
                Arguments.of("lose what does not fit", WeakWatches.droppingOnOverflow()),
                Arguments.of("do not mark that more of a revision follows", WeakWatches.notMarkingParts()),
                Arguments.of("send the wrong previous state", WeakWatches.wrongPrevious()));
    }

    /** One run: everything is drawn from one source of chance. */
    static final class Story implements AutoCloseable {
        private static final int WATCHES = 4;

        private final Random random;
        private final WatchedState member;
        private final PlainHistory model = new PlainHistory();
        private final List<OneWatch> watches = new ArrayList<>();
        private int values;

        Story(Random random, WatchParts parts) {
            this.random = random;
            this.member = new WatchedState(
                    new WatchLimits(
                            100,
                            100,
                            400,
                            Duration.ofSeconds(1),
                            Duration.ofMillis(100),
                            random.nextBoolean() ? 1_000_000 : 1_500,
                            random.nextBoolean() ? 1_000_000 : 600,
                            200,
                            1 + random.nextInt(2),
                            1_000_000),
                    parts);
        }

        void run(int steps) {
            for (int i = 0; i < WATCHES; i++) {
                watches.add(new OneWatch());
            }
            for (int i = 0; i < steps; i++) {
                step();
            }
            watches.forEach(OneWatch::finish);
        }

        private void step() {
            switch (random.nextInt(16)) {
                case 0, 1, 2, 3 -> write(1 + random.nextInt(4));
                case 4 -> write(10);
                case 5 -> compact();
                case 6, 7 -> member.hub.runAll();
                case 8 -> member.pool.runAll();
                case 9 -> member.run();
                case 10, 11 -> any().consume();
                case 12 -> any().stallOrResume();
                case 13 -> any().reconnect();
                case 14 -> {
                    member.clock.advance(Duration.ofMillis(300));
                    member.watches.tick();
                }
                default -> rarely();
            }
            watches.forEach(OneWatch::check);
        }

        private void rarely() {
            if (random.nextInt(4) == 0) {
                member.reopen(() -> {
                    member.hub.runAll();
                    member.pool.runAll();
                });
            } else {
                any().askProgress();
            }
        }

        private OneWatch any() {
            return watches.get(random.nextInt(watches.size()));
        }

        /** One entry with so many commands. */
        private void write(int commands) {
            var entry = new ArrayList<io.ratiskv.server.command.Command>();
            for (int i = 0; i < commands; i++) {
                Map<String, @Nullable String> command = new LinkedHashMap<>();
                int keys = random.nextInt(5) == 0 ? 8 : 1 + random.nextInt(2);
                for (int k = 0; k < keys; k++) {
                    command.put(
                            randomKey(),
                            random.nextInt(4) == 0 ? null : "v" + values++ + "x".repeat(random.nextInt(40)));
                }
                List<Operation> operations = new ArrayList<>();
                command.forEach((key, value) -> operations.add(
                        value == null ? WatchedState.deleteOperation(key) : WatchedState.putOperation(key, value)));
                entry.add(WatchedState.txn(operations));
                model.apply(command);
            }
            member.apply(entry.toArray(new io.ratiskv.server.command.Command[0]));
            assertThat(member.state.revision()).isEqualTo(model.revision());
        }

        private String randomKey() {
            return "" + (char) ('a' + random.nextInt(12));
        }

        private void compact() {
            long from = member.state.compactRevision() + 1;
            if (from <= model.revision()) {
                long revision = from + random.nextInt((int) (model.revision() - from) + 1);
                if (revision > 1) {
                    member.apply(WatchedState.compact(revision));
                }
            }
            if (random.nextBoolean()) {
                member.scrub();
            }
        }

        @Override
        public void close() {
            member.close();
        }

        private final class OneWatch {
            private final Wish wish;
            private final WatchChecker checker;
            private Client client = new Client();
            private ReceivedEvents received;
            private boolean stalled;
            private long since = -1;

            OneWatch() {
                String from = randomKey();
                String end = random.nextInt(4) == 0 ? "" : "" + (char) (from.charAt(0) + 1 + random.nextInt(12));
                int filter = random.nextInt(4);
                wish = new Wish(from, end, random.nextBoolean(), filter == 0, filter == 1, random.nextInt(5) == 0);
                checker = new WatchChecker(wish, model);
                received = open(random.nextBoolean() ? 0 : 1 + random.nextInt(3), random.nextBoolean());
            }

            private ReceivedEvents open(long start, boolean snapshot) {
                boolean withState = snapshot && start == 0;
                checker.reconnected(withState);
                WatchRequest.Builder request = WatchedState.range(wish.from(), wish.end())
                        .setPrevKv(wish.previous())
                        .setNoPut(wish.noPut())
                        .setNoDelete(wish.noDelete())
                        .setCoalesce(wish.coalesce())
                        .setSnapshot(withState)
                        .setStartRevision(Math.min(start, model.revision() + 1))
                        .setWindowBytes(random.nextInt(400));
                ReceivedEvents opened = new ReceivedEvents(member, client, 1);
                member.watches.open(request.build(), client, 1, Long.MAX_VALUE, opened);
                return opened;
            }

            void check() {
                received.next().forEach(answer -> {
                    checker.received(answer);
                    if (since < 0) {
                        since = checker.position();
                    }
                    if (answer.getKind() == io.ratiskv.protocol.WatchResponse.Kind.RESET
                            || answer.getKind() == io.ratiskv.protocol.WatchResponse.Kind.SNAPSHOT) {
                        since = checker.position();
                    }
                });
                assertThat(received.refusal).isNull();
            }

            void consume() {
                received.consume();
            }

            void askProgress() {
                received.control(WatchControlRequest.newBuilder().setProgress(true));
            }

            void stallOrResume() {
                if (stalled) {
                    client.resume();
                } else {
                    client.stall();
                }
                stalled = !stalled;
            }

            /** Resumes after the last response, as a client would. */
            void reconnect() {
                check();
                member.watches.closed(client);
                member.hub.runAll();
                check();
                client = new Client();
                stalled = false;
                received = open(since < 0 ? 0 : checker.position() + 1, false);
            }

            void finish() {
                if (stalled) {
                    stallOrResume();
                }
                member.run();
                check();
                for (int i = 0; checker.position() < model.revision(); i++) {
                    assertThat(i).as("it gets there").isLessThan(10_000);
                    consume();
                    askProgress();
                    check();
                }
                checker.finished(since);
            }
        }
    }
}
