package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.RestoredStateInit;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.membership.GroupMember;
import io.ratiskv.server.raft.disk.DataDirectoryException;
import io.ratiskv.server.raft.disk.DurableFiles;
import io.ratiskv.server.raft.disk.MemberFile;
import io.ratiskv.server.raft.disk.NewMemberDisk;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ExitUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member that is filled in each way that there is: from a backup; added, with a snapshot; by the log; wiped and taken
 * in again; by a snapshot that replaces what it has. It takes snapshots, votes and leads. A program, so that its disk
 * can be recorded; what the member has promised is in a file next to its data, synced.
 */
public final class FilledMember {
    private static final Logger LOG = LoggerFactory.getLogger(FilledMember.class);
    private static final int ENTRY_BYTES = 5_000;

    private final Path disk;
    private final OneMember founder;
    private final GroupMember address;
    /** The same member after it lost its disk. */
    private final GroupMember again;

    private final GroupMember third;
    private final Path others;

    private FilledMember(Path disk, Path others) throws IOException {
        List<Integer> ports = FreePorts.free(3);
        this.disk = disk;
        this.others = others;
        GroupMember first = OneMember.at("n1", ports.get(0));
        address = OneMember.at("n2", ports.get(1));
        again = OneMember.at(new MemberId("n2", "b"), ports.get(1));
        third = OneMember.at("n3", ports.get(2));
        founder = new OneMember(others.resolve("n1"), first, List.of(first), RaftParts.STANDARD);
    }

    /** @param arguments the disk that is recorded, and a directory for the other members */
    public static void main(String[] arguments) throws Exception {
        ExitUtils.disableSystemExit();
        int exitCode = 1;
        try {
            new FilledMember(Path.of(arguments[0]), Path.of(arguments[1])).run();
            exitCode = 0;
        } catch (Throwable e) { // It would not be reported otherwise, because the process halts below.
            LOG.error("It did not come to its end.", e);
        } finally {
            // What is not synced by now is lost, as in a power cut.
            Runtime.getRuntime().halt(exitCode);
        }
    }

    private void run() throws Exception {
        await().atMost(TIMEOUT).until(founder::leads);
        write(founder, 8);
        snapshot(founder);
        write(founder, 2);
        beginWithBackup();

        OneMember member = start(address);
        join(address);
        writeAndNote(founder, 6);
        snapshot(member);
        writeAndNote(founder, 4);

        // Who is removed is free of its promises, and may know it before we do.
        note(Promise.NONE);
        change(group -> group.remove(address));
        member.close();
        wipe();
        member = start(again);
        join(again);
        writeAndNote(founder, 4);
        member.close();
        member = start(again);
        writeAndNote(founder, 2);

        OneMember helper = new OneMember(others.resolve("n3"), third, List.of(), RaftParts.STANDARD);
        join(third);
        member.close();
        write(founder, 8);
        snapshot(founder);
        OneMember filled = start(again);
        long end = founder.ratis.division().getRaftLog().getLastCommittedIndex();
        await("the member to be filled again")
                .atMost(TIMEOUT)
                .until(() -> filled.ratis.division().getInfo().getLastAppliedIndex() >= end);
        helper.close();
        writeAndNote(founder, 4);

        founder.ratis.group().transferLeadership(again.id(), TIMEOUT).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        await().atMost(TIMEOUT).until(filled::leads);
        writeAndNote(filled, 3);
    }

    /** A group of its own, which ends here. */
    private void beginWithBackup() throws Exception {
        Path old = others.resolve("old");
        Path state = others.resolve("state");
        ReplicatedState.open(old, StateLimits.defaults()).close();
        RestoredStateInit.make(old, state, StateLimits.defaults(), 1_000);
        Path data = disk.resolve("data");
        new NewMemberDisk(data, "test", address.name()).make(state, 0, 0, "backup", true);
        MemberId drawn = MemberFile.read(data).member();
        GroupMember self = new GroupMember(drawn, address.raftAddress(), address.clientAddress());
        try (OneMember alone = new OneMember(data, self, List.of(self), RaftParts.STANDARD)) {
            await().atMost(TIMEOUT).until(alone::leads);
            writeAndNote(alone, 4);
        }
        wipe();
    }

    private void wipe() throws IOException {
        note(Promise.NONE);
        Path gone = disk.resolve("gone");
        Files.move(disk.resolve("data"), gone);
        DurableFiles.syncDirectory(disk);
        DurableFiles.deleteTree(gone);
    }

    private OneMember start(GroupMember self) throws IOException {
        return new OneMember(disk.resolve("data"), self, List.of(), RaftParts.STANDARD);
    }

    private void join(GroupMember newcomer) throws Exception {
        change(group -> group.add(newcomer));
    }

    private void change(Consumer<List<GroupMember>> step) throws Exception {
        List<GroupMember> from = founder.ratis.group().configuration().members();
        List<GroupMember> to = new ArrayList<>(from);
        step.accept(to);
        founder.ratis.group().change(from, to).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static void snapshot(OneMember of) throws Exception {
        of.ratis.snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static void write(OneMember leader, int entries) throws Exception {
        for (int i = 0; i < entries; i++) {
            leader.put("key" + i, ENTRY_BYTES).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    /** Without the recorded member there is no majority: it has acknowledged each of these. */
    private void writeAndNote(OneMember leader, int entries) throws Exception {
        for (int i = 0; i < entries; i++) {
            write(leader, 1);
            TermIndex last = leader.ratis.division().getRaftLog().getLastEntryTermIndex();
            note(new Promise(last.getTerm(), last.getIndex()));
        }
    }

    private void note(Promise promise) throws IOException {
        Path draft = disk.resolve("promised.tmp");
        Files.writeString(draft, promise.term + " " + promise.index);
        DurableFiles.syncFile(draft);
        Files.move(draft, disk.resolve("promised"), StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(disk);
    }

    /** The last entry that the member has acknowledged, and the term in which it did. */
    private record Promise(long term, long index) {
        static final Promise NONE = new Promise(0, -1);

        static Promise read(Path disk) throws IOException {
            Path file = disk.resolve("promised");
            if (!Files.exists(file)) {
                return NONE;
            }
            String[] words = Files.readString(file).split(" ", -1);
            return new Promise(Long.parseLong(words[0]), Long.parseLong(words[1]));
        }
    }

    /**
     * Starts the member, at this port, on what a power cut has left of its disk. Returns what it has promised and does
     * not know.
     */
    public static Optional<String> brokenPromise(Path disk, int port) throws Exception {
        Promise promise = Promise.read(disk);
        try (OneMember member =
                new OneMember(disk.resolve("data"), OneMember.at("n2", port), List.of(), RaftParts.STANDARD)) {
            var log = member.ratis.division().getRaftLog();
            long end = Math.max(log.getNextIndex() - 1, log.getSnapshotIndex());
            long term = log.loadMetadata().getTerm();
            boolean inGroup = member.ratis.group().configuration().members().stream()
                    .anyMatch(known -> known.id().equals(member.directory.memberId()));
            if (end < promise.index || term < promise.term || (promise.index >= 0 && !inGroup)) {
                return Optional.of(promise + " was promised; the log ends at " + end + ", the term is " + term
                        + (inGroup ? "" : ", and it is in no group"));
            }
            return Optional.empty();
        } catch (DataDirectoryException e) {
            return Optional.of(promise + " was promised; " + e.getMessage());
        }
    }
}
