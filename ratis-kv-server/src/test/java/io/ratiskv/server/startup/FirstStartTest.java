package io.ratiskv.server.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.protocol.MembershipResponse;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.membership.AddressProbe;
import io.ratiskv.server.membership.MembershipParts;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.DurableFiles;
import io.ratiskv.testing.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterTry;
import net.jqwik.api.lifecycle.BeforeTry;

/**
 * Starts three members for the first time, on real disks, and crashes them at random points. Raft is reduced to the
 * first files that it writes, and the network to a call during which the other members continue.
 */
class FirstStartTest {
    private static final List<String> NAMES = List.of("n1", "n2", "n3");
    private static final int STEPS_MAX = 150;

    private final Map<String, Started> running = new TreeMap<>();
    private Path disks;
    private Random random = new Random(0);
    private int steps = STEPS_MAX;
    private boolean diskLost;

    @BeforeTry
    void empty_disks() throws IOException {
        disks = MemoryDisk.root().isPresent()
                ? Files.createTempDirectory(MemoryDisk.root().get(), "first-start")
                : Files.createTempDirectory("first-start");
    }

    @AfterTry
    void clean_up() throws IOException {
        for (Started process : running.values()) {
            process.disk.close();
        }
        running.clear();
        DurableFiles.deleteTree(disks);
    }

    @Example
    void two_members_that_crash_before_raft_has_written_anything_keep_their_identities() {
        NAMES.forEach(this::start);
        while (running.values().stream().anyMatch(process -> !process.disk.begun())) {
            running.values().stream().filter(process -> !process.disk.begun()).forEach(Started::goOn);
        }
        Map<String, MemberId> born = ids();
        running.get("n1").startRaft();

        for (String name : List.of("n2", "n3")) {
            kill(name);
            start(name);
        }

        assertThat(ids()).isEqualTo(born);
        assertThat(groups()).containsExactly(Set.copyOf(born.values()));
    }

    @Property(tries = 60)
    void all_members_end_up_in_one_group_whichever_of_them_crash(@ForAll long seed) {
        dieAtRandom(seed, false);

        NAMES.stream().filter(name -> !running.containsKey(name)).forEach(this::start);
        askEachOther();

        assertThat(groups()).containsExactly(Set.copyOf(ids().values()));
        assertThat(running.values()).noneMatch(process -> process.disk.group().isEmpty());
    }

    @Property(tries = 60)
    void one_group_with_a_majority_forms_even_if_a_crashed_member_also_loses_its_disk(@ForAll long seed) {
        dieAtRandom(seed, true);

        NAMES.stream().filter(name -> !running.containsKey(name)).forEach(this::start);
        askEachOther();

        assertThat(groups()).hasSize(1);
        assertThat(running.values()).allMatch(process -> process.disk.begun());
        // A majority, which can take the third one in if it is not in the group.
        assertThat(groups().iterator().next().stream()
                        .filter(ids().values()::contains)
                        .count())
                .isGreaterThanOrEqualTo(2);
    }

    private void dieAtRandom(long seed, boolean mayLoseADisk) {
        random = new Random(seed);
        diskLost = !mayLoseADisk;
        steps = 0;
        for (int i = 0; i < 30; i++) {
            step();
        }
        steps = STEPS_MAX; // No member crashes from here on.
    }

    /** Performs one random action on one member. */
    private void step() {
        steps++;
        String name = NAMES.get(random.nextInt(NAMES.size()));
        Started process = running.get(name);
        if (process == null) {
            start(name);
        } else if (random.nextInt(6) == 0) {
            kill(name);
            if (!diskLost && random.nextInt(4) == 0) {
                diskLost = true;
                delete(disks.resolve(name));
            }
        } else {
            process.goOn();
        }
        assertThat(groups()).as("groups whose members can vote").hasSizeLessThanOrEqualTo(1);
    }

    private void askEachOther() {
        for (int round = 0; round < 5; round++) {
            List.copyOf(running.values()).forEach(Started::goOn);
        }
    }

    private void start(String name) {
        try {
            running.put(name, new Started(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void kill(String name) {
        Started process = running.remove(name);
        process.killed = true;
        close(process.disk);
    }

    private Map<String, MemberId> ids() {
        return running.values().stream()
                .collect(Collectors.toMap(
                        process -> process.disk.memberId().name(), process -> process.disk.memberId()));
    }

    /** Those that running members have formed. */
    private Set<Set<MemberId>> groups() {
        return running.values().stream()
                .map(process -> process.disk.group().stream()
                        .map(member -> MemberId.parse(member.id()))
                        .collect(Collectors.toSet()))
                .filter(group -> !group.isEmpty())
                .collect(Collectors.toSet());
    }

    private static void close(DataDirectory disk) {
        try {
            disk.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void delete(Path disk) {
        try {
            DurableFiles.deleteTree(disk);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ends what a killed process was doing. */
    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final class Started implements AddressProbe {
        final DataDirectory disk;
        private final GroupJoin arrival;
        private boolean killed;
        private boolean asking;

        Started(String name) throws IOException {
            disk = DataDirectory.open(disks.resolve(name), "shop", name);
            ServerConfig config = ServerConfig.parse(
                    new String[] {
                        "--cluster.id=shop",
                        "--member.id=" + name,
                        "--member.data-directory=" + disks.resolve(name),
                        "--cluster.peers=n1=n1:1/n1:2,n2=n2:1/n2:2,n3=n3:1/n3:2"
                    },
                    Map.of());
            arrival = new GroupJoin(config, disk, this, MembershipParts.STANDARD, 3);
        }

        /** Does what is next: asks the others once, or starts Raft. */
        void goOn() {
            if (disk.begun()) {
                startRaft();
            } else if (!asking) {
                asking = true;
                try {
                    arrival.round();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                } catch (Killed end) {
                    assertThat(killed).isTrue();
                }
                asking = false;
            }
        }

        void startRaft() {
            try {
                Files.createDirectories(disk.raft().resolve("group").resolve("current"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public CompletableFuture<IdentifyResponse> identify(String clientAddress) {
            Started asked = running.get(clientAddress.substring(0, 2));
            CompletableFuture<IdentifyResponse> answer = asked == null
                    ? CompletableFuture.failedFuture(new NotAnswered("nobody listens", null))
                    : CompletableFuture.completedFuture(asked.arrival.identity());
            for (int i = random.nextInt(4); i > 0 && steps < STEPS_MAX; i--) {
                step();
            }
            if (killed) {
                throw new Killed();
            }
            return answer;
        }

        @Override
        public CompletableFuture<MembershipResponse> ask(String clientAddress, MembershipRequest request) {
            throw new AssertionError("nobody asks to be taken in here");
        }
    }
}
