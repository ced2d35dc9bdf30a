package io.ratiskv.client.memory;

import io.ratiskv.client.Admin;
import io.ratiskv.client.ArchiveSource;
import io.ratiskv.client.Backup;
import io.ratiskv.client.BackupCheck;
import io.ratiskv.client.BackupProgress;
import io.ratiskv.client.CompactResult;
import io.ratiskv.client.History;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Member;
import io.ratiskv.client.MemberFigures;
import io.ratiskv.client.MemberRole;
import io.ratiskv.client.MemberSpace;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.MembershipException;
import io.ratiskv.client.MembershipProgress;
import io.ratiskv.client.ProtectedRange;
import io.ratiskv.client.RevisionTimes;
import io.ratiskv.client.SessionInfo;
import io.ratiskv.client.StateHash;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.WatchList;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The protected ranges and membership of a {@link MemoryStore}. A change counts as new on its first request. */
public final class MemoryAdmin implements Admin {
    private static final Member RESPONDING = new Member("n1", "127.0.0.1:7201", "127.0.0.1:7101");

    private final MemoryStore store;
    private final Set<MembershipChange> changes = new HashSet<>();
    private final Set<MembershipChange> asked = new HashSet<>();
    private final Map<String, Member> members = new LinkedHashMap<>();
    private String leader = "n1";

    MemoryAdmin(MemoryStore store) {
        this.store = store;
    }

    /** Only the member n1 responds, as a follower. */
    CompletableFuture<MemberStatus> statusLater(String endpoint) {
        if (!endpoint.equals(RESPONDING.clientAddress())) {
            List<UnavailableException.Tried> tried = List.of(new UnavailableException.Tried(endpoint, "no response"));
            return CompletableFuture.failedFuture(new UnavailableException("the member does not respond", tried, null));
        }
        return CompletableFuture.completedFuture(
                status(RESPONDING.id(), MemberRole.FOLLOWER, leader, List.of(RESPONDING)));
    }

    /** Returns the status of a healthy member, with arbitrary positions and statistics. */
    public static MemberStatus status(String id, MemberRole role, String leader, List<Member> members) {
        MemberSpace space = new MemberSpace(MemberSpace.Level.ROOMY, MemberSpace.Level.ROOMY, 0, 0, 0, 0);
        Duration none = Duration.ZERO;
        return new MemberStatus(
                "c",
                id,
                "0.1.0",
                role,
                3,
                leader,
                10,
                10,
                7,
                1,
                0,
                0,
                0,
                0,
                none,
                none,
                none,
                none,
                members,
                List.of(),
                space,
                OptionalLong.empty(),
                List.of(),
                History.UNKNOWN,
                List.of());
    }

    @Override
    public boolean protect(KeyRange keys) {
        return store.protect(keys);
    }

    @Override
    public boolean unprotect(KeyRange keys) {
        return store.unprotect(keys);
    }

    @Override
    public List<ProtectedRange> protectedRanges() {
        return store.protectedRanges();
    }

    @Override
    public CompactResult compact(long revision) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MemberStatus status(String endpoint) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<Member> members() {
        return List.copyOf(members.values());
    }

    @Override
    public StateHash hash(String endpoint) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean change(MembershipChange change, Consumer<MembershipProgress> progress) {
        // A member with this name responds only to the second request.
        if (change.member().id().equals("starting") && asked.add(change)) {
            throw new MembershipException("nobody answers at h6:7100", MembershipException.Reason.UNREACHABLE);
        }
        switch (change.kind()) {
            case ADD, REPLACE -> members.put(change.member().id(), change.member());
            case REMOVE -> members.remove(change.member().id());
            case MOVE_LEADER -> leader = change.member().id();
        }
        return changes.add(change);
    }

    @Override
    public long snapshot(String endpoint) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Backup backup(Path file, Consumer<BackupProgress> progress) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Backup backup(Path file, String endpoint, Consumer<BackupProgress> progress) {
        throw new UnsupportedOperationException();
    }

    @Override
    public WatchList watches(String endpoint) {
        throw new UnsupportedOperationException();
    }

    @Override
    public History history() {
        return History.UNKNOWN;
    }

    @Override
    public RevisionTimes revisionTimes() {
        throw new UnsupportedOperationException();
    }

    @Override
    public MemberFigures figures(String endpoint) {
        throw new UnsupportedOperationException();
    }

    @Override
    public String clusterId() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void acceptRestore() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Backup backup(Path file, String endpoint, Consumer<BackupProgress> progress, BackupCheck check) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Backup streamBackup(OutputStream out, String endpoint, Consumer<BackupProgress> progress) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ArchiveSource archiveSource() {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<SessionInfo> sessions(int limit) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean closeSession(long id) {
        throw new UnsupportedOperationException();
    }
}
