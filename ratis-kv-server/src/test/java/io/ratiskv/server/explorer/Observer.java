package io.ratiskv.server.explorer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateSummary;
import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.explorer.Invariants.Configuration;
import io.ratiskv.server.explorer.Invariants.Replica;
import io.ratiskv.server.explorer.Invariants.StoredVote;
import io.ratiskv.server.raft.AppliedListener;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AutoCloseableLock;
import org.jspecify.annotations.Nullable;

/**
 * Reports one member to the {@link Invariants}: every state that it reaches, and samples of its role, log, configuration
 * and term file.
 *
 * <p>Thread: any.
 */
final class Observer implements AppliedListener {
    private final String name;
    private final Invariants invariants;
    private volatile @Nullable ReplicatedState state;

    Observer(String name, Invariants invariants) {
        this.name = name;
        this.invariants = invariants;
    }

    @Override
    public void opened(ReplicatedState opened) {
        state = opened;
        reportKeys();
    }

    @Override
    public void applied(long index, long revision) {
        StateSummary summary = state().summary();
        if (summary.applied().term() > 0) {
            invariants.state(name, summary.applied(), summary.stateHash());
        }
    }

    long appliedIndex() {
        return state().applied().index();
    }

    void reportKeys() {
        ReplicatedState current = state();
        invariants.keys(
                name, current.applied().index(), key -> current.readAt(0).get(key.getBytes(UTF_8)) != null);
    }

    Replica replica(RaftServer.Division division) {
        StateSummary summary = state().summary();
        return new Replica(summary.applied(), summary.stateHash(), configuration(division));
    }

    /** Reads the file itself, which is what a restart would find. */
    synchronized StoredVote sampleTermFile(RaftServer.Division division) throws IOException {
        Path file = division.getRaftStorage()
                .getStorageDir()
                .getCurrentDir()
                .toPath()
                .resolve("raft-meta");
        Properties content = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            content.load(in);
        }
        StoredVote stored = new StoredVote(
                Long.parseLong(content.getProperty("term", "-1")),
                MemberId.parse(content.getProperty("votedFor", "")).name());
        invariants.stored(name, stored);
        return stored;
    }

    /** Waits for the division's lock, under which roles change and snapshots are installed. */
    void sampleDivision(RaftServer.Division division) throws IOException {
        synchronized (division) {
            if (division.getInfo().isLeader()) {
                invariants.leads(name, division.getInfo().getCurrentTerm(), sampleTermFile(division));
            }
            RaftLog log = division.getRaftLog();
            long commitIndex = log.getLastCommittedIndex();
            List<LogEntryHeader> entries = entries(log);
            invariants.log(
                    name,
                    entries.stream()
                            .map(entry -> new LogPosition(entry.getTerm(), entry.getIndex()))
                            .toList(),
                    commitIndex);
            Configuration used = configuration(division);
            if (used.index() <= commitIndex && entries.stream().anyMatch(entry -> entry.getIndex() == used.index())) {
                invariants.committed(name, used);
            }
            invariants.uses(name, used, commitIndex);
        }
    }

    private ReplicatedState state() {
        return Objects.requireNonNull(state);
    }

    private static List<LogEntryHeader> entries(RaftLog log) {
        try (AutoCloseableLock ignored = ((RaftLogBase) log).readLock()) {
            if (log.getStartIndex() < 0) {
                return List.of();
            }
            return List.of(log.getEntries(log.getStartIndex(), Long.MAX_VALUE));
        }
    }

    static Configuration configuration(RaftServer.Division division) {
        RaftConfiguration conf = division.getRaftConf();
        return new Configuration(
                conf.getLogEntryIndex(), names(conf.getCurrentPeers()), names(conf.getPreviousPeers()));
    }

    private static Set<String> names(Collection<RaftPeer> peers) {
        return peers.stream()
                .map(peer -> MemberId.parse(peer.getId().toString()).name())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
