package io.ratiskv.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;

/** Checks properties that hold for every cluster, on many generated ones. */
class PropertiesTest {
    private static final int TRIES = 5;

    /** Rounding, and the model's small steps where another rule decides when an entry begins. */
    private static final double ALMOST = 1 - 1e-3;

    @RepeatedTest(TRIES)
    void more_members_never_increase_the_probability_of_quorum_loss(RepetitionInfo seed) {
        double availability = 0.5 + new Random(seed.getCurrentRepetition()).nextDouble() / 2;
        double before = 1;
        for (int members : new int[] {1, 3, 5, 7}) {
            double now = outages(members).noQuorum(availability);
            assertThat(now).isLessThanOrEqualTo(before + 1e-12);
            before = now;
        }
    }

    private static Outages outages(int members) {
        Cluster cluster = Cluster.of(
                members, LogNormal.of(1, 5), 1, Situation.USUAL.cluster().machines());
        return new Plan(new Situation(cluster, Situation.USUAL.load(), Costs.REFERENCE)).outages();
    }

    @RepeatedTest(TRIES)
    @Tag("extended")
    void a_slower_disk_never_makes_a_write_faster(RepetitionInfo seed) {
        Random random = new Random(seed.getCurrentRepetition());
        Situation some = some(random);
        double before = 0;
        double writesBefore = Double.POSITIVE_INFINITY;
        for (double sync = 0.1; sync < 200; sync *= 4) {
            Cluster cluster = Cluster.of(
                    some.cluster().members(),
                    LogNormal.of(sync, 3 * sync),
                    1,
                    some.cluster().machines());
            Plan plan = new Plan(new Situation(cluster, some.load(), some.costs()));
            double now = plan.writes().p50Millis();
            double writes = plan.writesOf(100).perSecond();
            assertThat(now).as("fsync %s", sync).isGreaterThanOrEqualTo(ALMOST * before);
            assertThat(ALMOST * writes).as("fsync %s", sync).isLessThanOrEqualTo(writesBefore);
            before = now;
            writesBefore = writes;
        }
    }

    @RepeatedTest(TRIES)
    void the_throughput_limit_never_falls_with_more_cores(RepetitionInfo seed) {
        Situation some = some(new Random(seed.getCurrentRepetition()));
        double before = 0;
        for (int cores = 1; cores <= 64; cores *= 4) {
            Cluster.Machines machines = new Cluster.Machines(cores, 1, false);
            Cluster cluster = new Cluster(some.cluster().syncs(), some.cluster().roundTripsMillis(), machines);
            double now = new Plan(new Situation(cluster, some.load(), some.costs()))
                    .limit()
                    .times();
            assertThat(now).as("%s cores", cores).isGreaterThanOrEqualTo(ALMOST * before);
            before = now;
        }
    }

    @RepeatedTest(TRIES)
    @Tag("extended")
    void tail_latency_is_at_least_the_median_and_more_callers_never_reduce_throughput(RepetitionInfo seed) {
        Plan plan = new Plan(some(new Random(seed.getCurrentRepetition())));
        assertSlowest(plan.writes());
        assertSlowest(plan.reads());
        double writes = 0;
        double reads = 0;
        for (int callers = 1; callers <= 10_000; callers *= 3) {
            Expected put = plan.writesOf(callers);
            Expected get = plan.readsOf(callers);
            assertSlowest(put);
            assertSlowest(get);
            assertThat(put.perSecond()).as("%s callers", callers).isGreaterThanOrEqualTo(ALMOST * writes);
            assertThat(get.perSecond()).as("%s callers", callers).isGreaterThanOrEqualTo(ALMOST * reads);
            writes = put.perSecond();
            reads = get.perSecond();
        }
    }

    private static void assertSlowest(Expected expected) {
        assertThat(expected.p50Millis()).isPositive();
        assertThat(expected.p99Millis()).isGreaterThanOrEqualTo(expected.p50Millis());
    }

    @RepeatedTest(TRIES)
    void overload_is_predicted_exactly_when_the_load_exceeds_the_limit(RepetitionInfo seed) {
        Situation some = some(new Random(seed.getCurrentRepetition()));
        double times = new Plan(some).limit().times();
        assertThat(new Plan(new Situation(some.cluster(), some.load().times(times * 0.99), some.costs()))
                        .writes()
                        .overload())
                .isFalse();
        Plan more = new Plan(new Situation(some.cluster(), some.load().times(times * 1.01), some.costs()));
        assertThat(more.writes().overload()).isTrue();
        assertThat(more.reads().overload()).isTrue();
        assertThat(more.limit().times()).isLessThan(1);
    }

    private static Situation some(Random random) {
        double sync = Math.exp(random.nextDouble() * 5 - 2);
        Cluster cluster = Cluster.of(
                1 + 2 * random.nextInt(3),
                LogNormal.of(sync, sync * (1 + 10 * random.nextDouble())),
                20 * random.nextDouble() * random.nextDouble(),
                new Cluster.Machines(1 + random.nextInt(16), 1 + random.nextInt(3), random.nextBoolean()));
        Load load = new Load(
                Math.exp(random.nextDouble() * 8),
                Math.exp(random.nextDouble() * 10),
                random.nextInt(100),
                5 * random.nextDouble(),
                new Load.Data(1 + random.nextInt(10_000_000), 16, random.nextInt(20_000)));
        return new Situation(cluster, load, Costs.times(0.5 + random.nextDouble()));
    }
}
