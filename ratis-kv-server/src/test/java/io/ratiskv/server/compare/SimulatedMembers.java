package io.ratiskv.server.compare;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.ComparisonRequest;
import io.ratiskv.protocol.HashResponse;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.config.CompareConfig;
import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Three members with real stores, a scripted log and a manual clock. Rows are read at once, on the calling thread. */
final class SimulatedMembers implements AutoCloseable {
    /** A slice has about ten small rows. */
    private static final CompareConfig CONFIG = new CompareConfig(true, 400, Duration.ofHours(1));

    final Member n1;
    final Member n2;
    final Member n3;
    final List<Member> voters = new ArrayList<>();
    private final List<Member> all;
    private Member leader;
    private long term = 1;
    private long nanos;

    SimulatedMembers(Path directory) {
        n1 = new Member("n1", directory);
        n2 = new Member("n2", directory);
        n3 = new Member("n3", directory);
        all = List.of(n1, n2, n3);
        voters.addAll(all);
        leader = n1;
        put("first", "entry");
    }

    Member leader() {
        return leader;
    }

    void elect(Member member) {
        leader = member;
        term++;
    }

    void put(String key, String value) {
        all.forEach(member -> member.put(key, value));
    }

    void pass(Duration time) {
        nanos += time.toNanos();
    }

    /** Lets the entries so far become old first, so that the leader takes the log for idle. */
    void rounds(int count) {
        pass(Duration.ofMinutes(1));
        for (int i = 0; i < count; i++) {
            pass(MemberComparison.ROUND_INTERVAL);
            Member leading = leader;
            leading.comparison.round();
            voters.stream()
                    .filter(member -> member != leading && member.isUp)
                    .forEach(member -> member.comparison.round());
        }
    }

    @Override
    public void close() {
        all.forEach(member -> member.state.close());
    }

    final class Member implements ComparedMember, Leadership {
        private final String id;
        private final Path store;
        private final Map<Long, Long> log = new TreeMap<>();
        private ReplicatedState state;
        MemberComparison comparison;
        boolean isUp = true;

        Member(String id, Path directory) {
            this.id = id;
            this.store = directory.resolve(id);
            this.state = ReplicatedState.open(store, StateLimits.defaults());
            this.comparison = new MemberComparison(CONFIG, this, Runnable::run, () -> nanos);
        }

        void put(String key, String value) {
            put(key, value, term);
        }

        void put(String key, String value, long entryTerm) {
            long index = state.applied().index() + 1;
            PutRequest.Builder put = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key))
                    .setValue(ByteString.copyFromUtf8(value));
            state.apply(
                    entryTerm,
                    index,
                    CommandBatch.newBuilder()
                            .setFormat(LogFormat.VERSION)
                            .addCommands(Command.newBuilder().setPut(put))
                            .build());
            log.put(index, entryTerm);
        }

        void restart() {
            restart(CONFIG);
        }

        void restartWithoutComparison() {
            restart(new CompareConfig(false, CONFIG.rowsBytesPerSecond(), CONFIG.rowsPause()));
        }

        private void restart(CompareConfig config) {
            state.close();
            state = ReplicatedState.open(store, StateLimits.defaults());
            comparison = new MemberComparison(config, this, Runnable::run, () -> nanos);
        }

        /** Flips a bit of a stored value, and restarts. A second call repairs the value. */
        void flip(String key) {
            state.close();
            try (RocksStore rows = RocksStore.open(store, StateLimits.defaults().store(), LogFormat.VERSION)) {
                byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
                byte[] row = Objects.requireNonNull(rows.get(Family.LATEST, bytes));
                row[row.length - 1] ^= 1;
                StoreBatch batch = rows.newBatch();
                batch.put(Family.LATEST, bytes, row);
                rows.write(batch);
            }
            restart();
        }

        @Override
        public Leadership leadership() {
            return this;
        }

        @Override
        public ReplicatedState state() {
            return state;
        }

        @Override
        public long termInLog(long index) {
            return log.getOrDefault(index, 0L);
        }

        @Override
        public CompletableFuture<HashResponse> ask(Peer peer, ComparisonRequest request) {
            Member other = named(peer.memberId());
            return other.isUp
                    ? CompletableFuture.completedFuture(other.respond(request))
                    : CompletableFuture.failedFuture(new IllegalStateException("down"));
        }

        private HashResponse respond(ComparisonRequest request) {
            return HashResponse.newBuilder()
                    .setComparison(comparison.respond(request))
                    .build();
        }

        @Override
        public CompletableFuture<Void> transferLeadership(String to) {
            elect(named(to));
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public LogStatus status() {
            long applied = state.applied().index();
            LogStatus.Role role = leader == this ? LogStatus.Role.LEADER : LogStatus.Role.FOLLOWER;
            return new LogStatus(role, term, leader == this, leader.id, "", applied, applied);
        }

        @Override
        public LogPosition lastEntry() {
            return state.applied();
        }

        @Override
        public Voters voters() {
            return new Voters(
                    id, voters.stream().map(member -> new Peer(member.id, "")).toList(), List.of());
        }

        private Member named(String name) {
            return all.stream()
                    .filter(member -> member.id.equals(name))
                    .findAny()
                    .orElseThrow();
        }
    }
}
