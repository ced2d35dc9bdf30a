package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.RestoredStateInit;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.membership.GroupMember;
import io.ratiskv.server.mvcc.ReadView;
import io.ratiskv.server.raft.disk.DataDirectoryException;
import io.ratiskv.server.raft.disk.DurableFiles;
import io.ratiskv.server.raft.disk.MemberFile;
import io.ratiskv.server.raft.disk.NewMemberDisk;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.util.ExitUtils;
import org.awaitility.core.ConditionTimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cluster of which one member after the other is filled, each in another way. Afterwards another member is down, so
 * that every write that is acknowledged is on the filled member's disk. A program, so that all disks can be recorded
 * together; which writes are acknowledged is in a file next to them, synced.
 */
public final class FilledCluster {
    private static final Logger LOG = LoggerFactory.getLogger(FilledCluster.class);
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(800);
    private static final int ENTRY_BYTES = 5_000;
    private static final int ACKNOWLEDGED_EACH = 8;

    /** In the order in which they happen. */
    public enum Filling {
        RESTORED_BACKUP,
        LOG,
        SNAPSHOT,
        REPLACED,
        JOINED
    }

    private final Path disks;
    private final Path others;
    private final Map<String, OneMember> running = new TreeMap<>();
    private final Map<String, GroupMember> addresses = new TreeMap<>();
    private int written;

    private FilledCluster(Path disks, Path others) {
        this.disks = disks;
        this.others = others;
    }

    /** @param arguments the directory that is recorded, and one for what is not */
    public static void main(String[] arguments) throws Exception {
        ExitUtils.disableSystemExit();
        int exitCode = 1;
        try {
            new FilledCluster(Path.of(arguments[0]), Path.of(arguments[1])).run();
            exitCode = 0;
        } catch (Throwable e) { // It would not be reported otherwise, because the process halts below.
            LOG.error("It did not come to its end.", e);
        } finally {
            // What is not synced by now is lost, as in a power cut.
            Runtime.getRuntime().halt(exitCode);
        }
    }

    /** When each way of filling began, on the clock of {@link System#nanoTime}. */
    public static Map<Filling, Long> beginnings(Path others) throws IOException {
        Map<Filling, Long> beginnings = new TreeMap<>();
        for (String line : Files.readAllLines(others.resolve("beginnings"))) {
            String[] words = line.split(" ", -1);
            beginnings.put(Filling.valueOf(words[0]), Long.parseLong(words[1]));
        }
        return beginnings;
    }

    private void run() throws Exception {
        Files.createDirectories(others);
        restore(List.of("n1", "n2", "n3"));
        acknowledge("n2");

        begin(Filling.LOG);
        stop("n3");
        write(2);
        start("n3");
        acknowledge("n3");

        begin(Filling.SNAPSHOT);
        stop("n2");
        write(8);
        for (OneMember member : running.values()) {
            snapshot(member);
        }
        start("n2");
        acknowledge("n2");

        begin(Filling.REPLACED);
        GroupMember lost = address("n3");
        stop("n3");
        Files.move(disk("n3"), others.resolve("lost"));
        DurableFiles.syncDirectory(disks);
        change(group -> group.remove(lost));
        join("n3", new GroupMember(new MemberId("n3", "b"), lost.raftAddress(), lost.clientAddress()));
        acknowledge("n3");

        begin(Filling.JOINED);
        join("n4", OneMember.at("n4", FreePorts.free()));
        acknowledge("n4");
    }

    private void begin(Filling filling) throws IOException {
        Files.writeString(
                others.resolve("beginnings"),
                filling + " " + System.nanoTime() + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /** All members begin with one backup. */
    private void restore(List<String> names) throws Exception {
        begin(Filling.RESTORED_BACKUP);
        Path old = others.resolve("old");
        ReplicatedState.open(old, StateLimits.defaults()).close();
        RestoredStateInit.make(old, others.resolve("state"), StateLimits.defaults(), 1_000);
        List<Integer> ports = FreePorts.free(names.size());
        for (String name : names) {
            new NewMemberDisk(disk(name), "test", name).make(others.resolve("state"), 0, 0, "backup", false);
            MemberId drawn = MemberFile.read(disk(name)).member();
            addresses.put(name, OneMember.at(drawn, ports.get(addresses.size())));
        }
        noteAddresses();
        for (String name : names) {
            running.put(name, member(address(name), List.copyOf(addresses.values())));
        }
    }

    private void join(String name, GroupMember newcomer) throws Exception {
        addresses.put(name, newcomer);
        noteAddresses();
        start(name);
        change(group -> group.add(newcomer));
    }

    /** Writes that cannot be acknowledged without this member, because another one is down. */
    private void acknowledge(String filled) throws Exception {
        OneMember leader = leader();
        long end = leader.ratis.division().getRaftLog().getLastCommittedIndex();
        await(filled + " to be filled")
                .atMost(TIMEOUT)
                .until(() -> member(filled).ratis.division().getInfo().getLastAppliedIndex() >= end);
        String down = running.keySet().stream()
                .filter(name -> !name.equals(filled) && member(name) != leader)
                .findFirst()
                .orElseThrow();
        stop(down);
        String gone = nameOf(leader);
        for (int i = 0; i < ACKNOWLEDGED_EACH; i++) {
            write(1);
            note("acknowledged", written + " " + gone);
        }
        note("acknowledged", written + " nobody");
        start(down);
    }

    private void write(int entries) throws Exception {
        for (int i = 0; i < entries; i++) {
            leader().put("key" + written, ENTRY_BYTES).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            written++;
        }
    }

    private OneMember leader() {
        return await("a leader")
                .atMost(TIMEOUT)
                .until(() -> running.values().stream().filter(OneMember::leads).findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    private void change(Consumer<List<GroupMember>> step) throws Exception {
        OneMember leader = leader();
        List<GroupMember> from = leader.ratis.group().configuration().members();
        List<GroupMember> to = new ArrayList<>(from);
        step.accept(to);
        leader.ratis.group().change(from, to).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static void snapshot(OneMember of) throws Exception {
        of.ratis.snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private void start(String name) throws IOException {
        running.put(name, member(address(name), List.of()));
    }

    private void stop(String name) throws IOException, InterruptedException {
        member(name).close();
        running.remove(name);
    }

    private OneMember member(GroupMember self, List<GroupMember> founders) throws IOException {
        return new OneMember(disk(self.name()), self, founders, RaftParts.STANDARD, ELECTION_TIMEOUT);
    }

    private OneMember member(String name) {
        return Optional.ofNullable(running.get(name)).orElseThrow();
    }

    private GroupMember address(String name) {
        return Optional.ofNullable(addresses.get(name)).orElseThrow();
    }

    private String nameOf(OneMember member) {
        return running.entrySet().stream()
                .filter(entry -> entry.getValue() == member)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow();
    }

    private Path disk(String name) {
        return disks.resolve(name);
    }

    private void noteAddresses() throws IOException {
        StringBuilder lines = new StringBuilder();
        addresses
                .values()
                .forEach(a ->
                        lines.append(a.id()).append(' ').append(a.raftAddress()).append('\n'));
        note("addresses", lines.toString());
    }

    private void note(String name, String text) throws IOException {
        Path draft = disks.resolve(name + ".tmp");
        Files.writeString(draft, text);
        DurableFiles.syncFile(draft);
        Files.move(draft, disks.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(disks);
    }

    /**
     * Starts the cluster on what a power cut has left of its disks, but for the member that led: its machine does not
     * come back. Returns what was acknowledged and is gone.
     */
    public static Optional<String> lostAfter(Path disks) throws Exception {
        if (!Files.exists(disks.resolve("acknowledged"))) {
            return Optional.empty();
        }
        String[] acknowledged = Files.readString(disks.resolve("acknowledged")).split(" ", -1);
        FilledCluster cluster = new FilledCluster(disks, disks);
        try (Stream<String> addresses = Files.lines(disks.resolve("addresses"))) {
            addresses.map(line -> line.split(" ", -1)).forEach(words -> {
                MemberId id = MemberId.parse(words[0]);
                cluster.addresses.put(id.name(), OneMember.at(id, Integer.parseInt(words[1].split(":", -1)[1])));
            });
        }
        try {
            for (String name : cluster.addresses.keySet()) {
                if (!name.equals(acknowledged[1])) {
                    cluster.start(name);
                }
            }
            return cluster.missing(Integer.parseInt(acknowledged[0]));
        } catch (ConditionTimeoutException | DataDirectoryException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        } finally {
            for (String name : List.copyOf(cluster.running.keySet())) {
                cluster.stop(name);
            }
        }
    }

    private Optional<String> missing(int count) {
        try (ReadView view = leader().ratis.state().get().readAt(0)) {
            for (int i = 0; i < count; i++) {
                if (view.get(("key" + i).getBytes(StandardCharsets.UTF_8)) == null) {
                    return Optional.of("key" + i + " of " + count + " that were acknowledged is gone");
                }
            }
            return Optional.empty();
        }
    }
}
