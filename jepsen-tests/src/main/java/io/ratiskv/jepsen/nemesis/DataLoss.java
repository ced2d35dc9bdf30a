package io.ratiskv.jepsen.nemesis;

import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.fault.FileDamage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Makes one member lose acknowledged data by wiping, truncating or corrupting its files while it is down. The member
 * must either recover completely or refuse to start; if it refuses, it is wiped and restarted.
 *
 * <p>Raft guarantees nothing if the other members lack what this member acknowledged, or if it votes twice in one term.
 * The fault therefore runs alone, and modifies files only after all other members have caught up under one leader while
 * the victim is down. It ends only when the victim has caught up as well.
 *
 * <p>Evidence: the bytes that were lost, and how the member reacted.
 */
final class DataLoss implements Nemesis {
    private static final String BIT_FLIP = "bit-flip";
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration REFUSE_TIMEOUT = Duration.ofSeconds(10);

    private final String name;
    private final LocalCluster cluster;
    private final Victims victims;
    private final BiFunction<Member, Random, String> damage;
    private @Nullable Member victim;
    private boolean damaged;
    private String seen = "";

    private DataLoss(String name, LocalCluster cluster, Victims victims, BiFunction<Member, Random, String> damage) {
        this.name = name;
        this.cluster = cluster;
        this.victims = victims;
        this.damage = damage;
    }

    /** Any member loses everything. */
    static DataLoss wipeOne(LocalCluster cluster) {
        return new DataLoss("wipe-one", cluster, Victims.ONE, (member, random) -> wipe(member));
    }

    /** The leader loses everything. */
    static DataLoss wipeLeader(LocalCluster cluster) {
        return new DataLoss("wipe-leader", cluster, Victims.LEADER, (member, random) -> wipe(member));
    }

    /** The last bytes of the log are gone: cut off, or zeros as a power cut leaves them in a preallocated file. */
    static DataLoss tornTail(LocalCluster cluster) {
        return new DataLoss("torn-tail", cluster, Victims.ONE, (member, random) -> {
            List<Path> logs = FileDamage.find(member.dataDirectory(), "log_inprogress_\\d+");
            int bytes = 1 + random.nextInt(20);
            FileDamage.Damage torn = random.nextBoolean()
                    ? FileDamage.truncateTail(logs.get(0), bytes)
                    : FileDamage.zeroTail(logs.get(0), bytes);
            return "last " + bytes + " bytes of " + torn.file().getFileName() + " gone";
        });
    }

    /** Flips one bit in a file of the log, a snapshot or the live store. */
    static DataLoss bitFlip(LocalCluster cluster) {
        return new DataLoss(BIT_FLIP, cluster, Victims.ONE, (member, random) -> {
            List<Path> files = new ArrayList<>(FileDamage.find(member.dataDirectory(), "log_.*|.*\\.sst|MANIFEST.*"));
            Collections.shuffle(files, random);
            FileDamage.Damage flipped = FileDamage.flipBit(files.get(0));
            return "bit of byte " + flipped.offset() + " of " + flipped.file().getFileName() + " flipped";
        });
    }

    private static String wipe(Member member) {
        member.killAndWipe();
        return "all files deleted";
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean alone() {
        return true;
    }

    @Override
    public Optional<String> unavailable() {
        return cluster.members().size() < 3
                ? Optional.of("needs three members, so that a majority keeps the data")
                : Optional.empty();
    }

    @Override
    public String begin(Random random) {
        seen = "";
        // Earlier faults must be over, so that the others have everything that the victim has.
        Processes.reviveAll(cluster, SETTLE_TIMEOUT);
        Member chosen = victims.choose(cluster, random).get(0);
        victim = chosen;
        damaged = false;
        chosen.kill();
        List<Member> others =
                cluster.members().stream().filter(m -> m != chosen).toList();
        Poll.until("the others to agree without " + chosen.id(), SETTLE_TIMEOUT, () -> Processes.agreed(others));
        String what = chosen.id() + ": " + damage.apply(chosen, random);
        damaged = true;
        seen = what;
        return what;
    }

    @Override
    public void end() {
        Member back = victim;
        if (back == null) {
            return;
        }
        victim = null;
        Processes.revive(back);
        if (damaged && !(comesBack(back) && survivesRebuild(back))) {
            seen += ", refused to start";
            back.killAndWipe();
            back.start();
        }
        cluster.awaitServing(back, SETTLE_TIMEOUT);
        Poll.until(back.id() + " to catch up", SETTLE_TIMEOUT, () -> Processes.agreed(cluster.members()));
    }

    /**
     * A start does not read the tables, so a flipped bit could stop the member during a later fault. Without its store,
     * the member must verify its snapshot now.
     */
    private boolean survivesRebuild(Member back) {
        if (!name.equals(BIT_FLIP)) {
            return true;
        }
        back.kill();
        Directories.delete(back.dataDirectory().resolve("store"));
        back.start();
        return comesBack(back);
    }

    /** Returns true if the member serves, and false if it exits. */
    private boolean comesBack(Member back) {
        return Poll.until(back.id() + " to serve or to refuse", SETTLE_TIMEOUT, () -> {
            if (!back.process().isAlive()) {
                int code = back.process().awaitExit(REFUSE_TIMEOUT).orElse(0);
                if (code == 0) {
                    throw new IllegalStateException(back.id() + " refused its damaged files with exit code 0");
                }
                return Optional.of(false);
            }
            try (var connection = back.connect(REFUSE_TIMEOUT)) {
                return connection
                                .get("jepsen/serving", io.ratiskv.protocol.Consistency.LINEARIZABLE)
                                .hasRange()
                        ? Optional.of(true)
                        : Optional.empty();
            } catch (IOException e) {
                return Optional.empty();
            }
        });
    }

    @Override
    public Optional<String> evidence() {
        return seen.isEmpty() ? Optional.empty() : Optional.of(seen);
    }
}
