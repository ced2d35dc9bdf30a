package io.ratiskv.cli.archive;

import io.ratiskv.client.ArchiveSource;
import io.ratiskv.client.Backup;
import io.ratiskv.client.BackupException;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Member;
import io.ratiskv.client.UnavailableException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Three members with one log. Each entry with data creates a revision, and the state is a hash of the data. */
final class ModelCluster implements ArchivedCluster, ArchiveSource, InstantSource {
    private static final byte[] TABLE = new byte[1000];

    final Map<String, Long> firstKept = new TreeMap<>(Map.of("n1", 0L, "n2", 0L, "n3", 0L));
    final Map<String, Long> reported = new ConcurrentHashMap<>();
    final Map<String, Set<String>> archiveIds = new ConcurrentHashMap<>();
    final Map<String, Set<String>> targets = new ConcurrentHashMap<>();
    final Set<String> down = new HashSet<>();
    final List<Mark> states = new CopyOnWriteArrayList<>(List.of(new Mark(0, 1, 0)));
    String id = "shop";
    String incarnation = "first";
    String historyId = "";
    long now = Instant.parse("2026-03-02T14:00:00Z").toEpochMilli();
    long leaderSkew;
    int chunkEntries = 3;
    String damaged = "";
    boolean stamps = true;
    boolean recordsTargets = true;
    Runnable duringQuery = () -> {};

    private final List<Entry> log = new CopyOnWriteArrayList<>(List.of(new Entry(0, 1, 0, Bytes.EMPTY)));

    /** Writes one entry a second. */
    void write(int entries) {
        write(entries, "secret ");
    }

    /** Like {@link #write}, with entries that create no revision, as those of queues. */
    void send(int entries) {
        write(entries, "message ");
    }

    private void write(int entries, String kind) {
        for (int i = 0; i < entries; i++) {
            now += 1000;
            log.add(new Entry(log.size(), 1, stamps ? now + leaderSkew : 0, Bytes.of(kind + log.size() + incarnation)));
            states.add(after(state(), log.get(log.size() - 1)));
        }
        now += 1;
    }

    /** Changes the membership, which takes an entry without data. */
    void changeMembers(String... members) {
        firstKept.keySet().stream()
                .filter(name -> !List.of(members).contains(name))
                .forEach(down::add);
        firstKept.clear();
        List.of(members).forEach(name -> firstKept.put(name, 0L));
        log.add(new Entry(log.size(), 1, 0, Bytes.EMPTY));
        states.add(after(state(), log.get(log.size() - 1)));
    }

    static Mark after(Mark state, Entry entry) {
        return entry.data().isEmpty()
                ? new Mark(entry.index(), state.revision(), state.stateHash())
                : new Mark(
                        entry.index(),
                        state.revision() + (entry.data().startsWith(Bytes.of("message ")) ? 0 : 1),
                        31 * state.stateHash() + entry.data().hashCode());
    }

    Mark state() {
        return states.get(states.size() - 1);
    }

    void purge(String... members) {
        for (String member : members) {
            firstKept.put(member, (long) log.size());
        }
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(now);
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public List<Member> members() {
        return firstKept.keySet().stream()
                .map(name -> new Member(name, "", name, name + incarnation))
                .toList();
    }

    @Override
    public String historyId() {
        return historyId;
    }

    @Override
    public ArchiveSource source() {
        return this;
    }

    @Override
    public Chunk readLog(String endpoint, long fromIndex) {
        requireUp(endpoint);
        boolean isPurged = fromIndex < firstKept.get(endpoint);
        List<Entry> entries = isPurged
                ? List.of()
                : log.stream().skip(fromIndex).limit(chunkEntries).toList();
        return new Chunk(id, endpoint + incarnation, state(), isPurged, entries);
    }

    @Override
    public void archived(String endpoint, String archiveId, long index) {
        requireUp(endpoint);
        reported.put(endpoint, index);
        archiveIds
                .computeIfAbsent(endpoint, none -> ConcurrentHashMap.newKeySet())
                .add(archiveId);
    }

    @Override
    public List<String> archives(String endpoint) {
        requireUp(endpoint);
        duringQuery.run();
        return List.copyOf(archiveIds.getOrDefault(endpoint, Set.of()));
    }

    @Override
    public List<String> targets(String endpoint, List<String> used) {
        requireUp(endpoint);
        if (!recordsTargets) {
            throw new BackupException("the request has no known step", BackupException.Reason.MALFORMED);
        }
        Set<String> names = targets.computeIfAbsent(endpoint, none -> ConcurrentHashMap.newKeySet());
        names.addAll(used);
        return List.copyOf(names);
    }

    private void requireUp(String endpoint) {
        if (down.contains(endpoint)) {
            throw new UnavailableException(endpoint + " is down", List.of(), null);
        }
    }

    @Override
    public Copy openCopy(String endpoint) {
        Mark state = state();
        String member = endpoint.isEmpty() ? "n2" : endpoint;
        Backup description = new Backup(
                "copy",
                id,
                member,
                member + incarnation,
                "",
                1,
                state.index(),
                state.revision(),
                0,
                0,
                Duration.ZERO,
                state.stateHash(),
                instant(),
                2,
                0);
        List<byte[]> content = List.of(TABLE, state.toString().getBytes(StandardCharsets.UTF_8));
        return new Copy() {
            @Override
            public Backup description() {
                return description;
            }

            @Override
            public int format() {
                return 1;
            }

            @Override
            public List<StoreFile> files() {
                return List.of(file("1.sst", content.get(0)), file("state", content.get(1)));
            }

            @Override
            public byte[] read(int file, long offset, int length) {
                byte[] part = Arrays.copyOfRange(content.get(file), (int) offset, (int) offset + length);
                part[0] ^= (byte) (member.equals(damaged) ? 1 : 0);
                return part;
            }

            @Override
            public void saved() {}

            @Override
            public void close() {}
        };
    }

    private static StoreFile file(String name, byte[] content) {
        return new StoreFile(name, content.length, Envelope.checksum(content, content.length));
    }
}
