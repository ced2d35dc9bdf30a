package io.ratiskv.client.link;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Message;
import io.ratiskv.client.UnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three links carry one route. Before and after each of its calls, a link may be killed, paused or cut off. */
final class CarrierFaultsTest {
    private static final int SEEDS = Boolean.getBoolean("soak") ? 50_000 : 400;
    private static final LinkRoute ROUTE = LinkRoute.from("orders").to("incoming");

    private enum Mutant {
        NONE,
        WITHOUT_COMPARE,
        TAKES_BEFORE_READING
    }

    @Tag("extended")
    @Test
    void every_message_arrives_once_and_in_group_order() {
        assertThat(failingSeeds(Mutant.NONE).toArray()).isEmpty();
    }

    @Test
    void the_simulation_detects_a_link_that_omits_the_compare() {
        assertThat(failingSeeds(Mutant.WITHOUT_COMPARE).findFirst()).isPresent();
    }

    @Test
    void the_simulation_detects_a_link_that_takes_messages_before_it_reads_the_ledger() {
        assertThat(failingSeeds(Mutant.TAKES_BEFORE_READING).findFirst()).isPresent();
    }

    private static LongStream failingSeeds(Mutant mutant) {
        return LongStream.range(0, SEEDS).filter(seed -> !new Simulation(seed, mutant).isExact());
    }

    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static final class Simulation {
        private static final int MESSAGES = 40;
        private static final int ROUNDS = 60;

        private final ModelClusters clusters = new ModelClusters();
        private final SplittableRandom random;
        private final Mutant mutant;
        private final List<Link> links = new ArrayList<>();
        /** Commits whose caller has given up, and which the target may still apply. */
        private final List<Runnable> lateCommits = new ArrayList<>();

        private boolean hasFaults = true;

        Simulation(long seed, Mutant mutant) {
            this.random = new SplittableRandom(seed);
            this.mutant = mutant;
        }

        boolean isExact() {
            for (int i = 0; i < MESSAGES; i++) {
                clusters.send("group " + random.nextInt(5), "message " + i);
            }
            Map<String, List<String>> sent = byGroup(clusters.queue.values().stream()
                    .map(queued -> queued.message)
                    .toList());
            for (int i = 0; i < 3; i++) {
                links.add(new Link());
            }
            for (int i = 0; i < ROUNDS && !clusters.queue.isEmpty(); i++) {
                anyLink().round();
            }
            hasFaults = false;
            clusters.revokeDeliveries();
            for (int i = 0; i < 2 * MESSAGES; i++) {
                links.get(0).round();
            }
            links.forEach(Link::round);
            lateCommits.forEach(Runnable::run);
            assertThat(clusters.queue).as("the source is drained").isEmpty();
            return byGroup(clusters.arrived).equals(sent);
        }

        private static Map<String, List<String>> byGroup(List<Message> messages) {
            return messages.stream().collect(groupingBy(Message::group, mapping(Message::bodyText, toList())));
        }

        private Link anyLink() {
            return links.get(random.nextInt(links.size()));
        }

        private void interfere() {
            switch (hasFaults ? random.nextInt(80) : -1) {
                case 0 -> throw new Killed();
                case 1 -> throw unavailable();
                case 2 -> clusters.revokeDeliveries();
                case 3, 4 -> pause();
                case 5 -> {
                    clusters.revokeDeliveries();
                    pause();
                }
                case 6 -> {
                    if (!lateCommits.isEmpty()) {
                        lateCommits.remove(0).run();
                    }
                }
                default -> {}
            }
        }

        /** The caller stays in the middle of its round while the others run. */
        private void pause() {
            Link other = anyLink();
            for (int rounds = random.nextInt(5); rounds > 0; rounds--) {
                other.round();
            }
        }

        private static UnavailableException unavailable() {
            return new UnavailableException("no member responds", List.of(), null);
        }

        private final class Link {
            private Source.Intake openedEarly;
            private Carrier carrier = start();
            private boolean isInRound;

            void round() {
                if (isInRound) {
                    return;
                }
                isInRound = true;
                try {
                    // The mutant opens a consumer at each read of the ledger, which a check would add.
                    if (mutant == Mutant.NONE && random.nextInt(10) == 0) {
                        carrier.check();
                    }
                    carrier.carry();
                } catch (RouteException failure) {
                    assertThat(failure.kind()).isNotEqualTo(RouteException.Kind.STOPPED);
                    carrier.release();
                } catch (Killed killed) {
                    carrier = start();
                } finally {
                    isInRound = false;
                }
            }

            private Carrier start() {
                Source plain = clusters.new ModelSource(Simulation.this::interfere);
                Source source = clusters.new ModelSource(Simulation.this::interfere) {
                    @Override
                    public Intake open() {
                        return mutant == Mutant.TAKES_BEFORE_READING ? openedEarly : super.open();
                    }
                };
                Target target = clusters.new ModelTarget(Simulation.this::interfere) {
                    @Override
                    public Optional<Stored> read() {
                        if (mutant == Mutant.TAKES_BEFORE_READING) {
                            if (openedEarly != null) {
                                openedEarly.close();
                            }
                            openedEarly = plain.open();
                        }
                        return super.read();
                    }

                    @Override
                    public OptionalLong commit(
                            long revision, String text, List<Message> messages, Map<String, String> further) {
                        if (hasFaults && random.nextInt(20) == 0) {
                            lateCommits.add(() -> clusters.commit(revision, text, messages, further));
                            throw unavailable();
                        }
                        return super.commit(
                                mutant == Mutant.WITHOUT_COMPARE ? clusters.keyRevision() : revision,
                                text,
                                messages,
                                further);
                    }
                };
                return new Carrier(ROUTE, source, target);
            }
        }
    }
}
