package io.ratiskv.jepsen.nemesis;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.workload.Clients;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Wipes a disk at the worst moment. One member lags while the leader and a second member acknowledge a write; then the
 * leader is killed and the second member is wiped. No leader may be elected until the old one returns, because a wiped
 * member that voted would elect the lagging one and the write would be lost. Runs alone.
 *
 * <p>Evidence: the lagging member, the wiped member, and the write that only the killed leader has.
 */
final class ForgottenVote implements Nemesis {
    private static final Duration TIMEOUT = LocalCluster.START_TIMEOUT;
    /** Longer than several elections, and than one election on a busy machine. */
    private static final Duration WATCHED = Duration.ofSeconds(10);

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final String KEY = "nemesis/forgotten-vote";

    private final LocalCluster cluster;
    private @Nullable Member leader;
    private String value = "";
    private long round;

    ForgottenVote(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public String name() {
        return "forgotten-vote";
    }

    @Override
    public boolean alone() {
        return true;
    }

    @Override
    public Optional<String> unavailable() {
        return cluster.members().size() == 3 ? Optional.empty() : Optional.of("needs exactly three members");
    }

    @Override
    public String begin(Random random) {
        value = "";
        cluster.members().forEach(Processes::revive);
        cluster.awaitServing(TIMEOUT);
        Member leads = cluster.awaitLeader(TIMEOUT);
        var followers = cluster.members().stream().filter(m -> m != leads).toList();
        int which = random.nextInt(followers.size());
        Member behind = followers.get(which);
        Member wiped = followers.get(1 - which);
        // Kill it instead of pausing it: a paused member would read the leader's messages from its socket when it
        // resumes.
        behind.kill();
        try (KvClient client = operator()) {
            String written = "round " + round++;
            client.put(KEY, written);
            value = written;
        }
        leads.kill();
        leader = leads;
        wiped.killAndWipe();
        wiped.start();
        behind.start();
        // A process takes seconds to start, and the fault is effective only from then on.
        Poll.until(wiped.id() + " to respond", TIMEOUT, wiped::status);
        Poll.until(behind.id() + " to respond", TIMEOUT, behind::status);
        requireNoLeader(leads);
        return "only " + leads.id() + " has the last write and is dead, " + wiped.id() + " was wiped, " + behind.id()
                + " is behind";
    }

    private void requireNoLeader(Member dead) {
        long until = System.nanoTime() + WATCHED.toNanos();
        while (System.nanoTime() - until < 0) {
            cluster.leader().ifPresent(other -> {
                throw new GuaranteeViolationException(other.id() + " leads, and '" + value
                        + "', which was acknowledged, is on the disk of " + dead.id() + " alone");
            });
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }

    @Override
    public void end() {
        Member dead = leader;
        if (dead == null) {
            return;
        }
        leader = null;
        cluster.members().forEach(Processes::revive);
        cluster.awaitServing(TIMEOUT);
        try (KvClient client = operator()) {
            String found = client.get(KEY).map(kv -> kv.valueText()).orElse("nothing");
            if (!found.equals(value)) {
                throw new GuaranteeViolationException(
                        "the write '" + value + "' was acknowledged, and " + found + " is there");
            }
        }
    }

    private KvClient operator() {
        return Clients.open(cluster.endpoints(), "operator");
    }

    @Override
    public Optional<String> evidence() {
        return value.isEmpty() ? Optional.empty() : Optional.of("acknowledged: " + value);
    }
}
