package io.ratiskv.jepsen.peers;

import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What uses the processors while ratis-kv is measured: the load generator, and members' threads by their names. */
enum CpuPart {
    GENERATOR("generator", "(?!)"),
    /** Sockets of clients, and reads. */
    CLIENTS("clients", "net-.*|read-.*|watch"),
    PROPOSE("propose", "propose"),
    /** Writes and syncs the log. */
    LOG("log", ".*-SegmentedRaftLogWorker"),
    APPLY("apply", ".*-StateMachineUpdater"),
    /** All other threads of Ratis and of the connections between members. */
    REPLICATION("replication", ".*~.*|raft-.*|grpc-.*"),
    /** Memtables, flushes, compactions, snapshots. */
    STORE("RocksDB", "rows|rocksdb:.*|snapshot|housekeeping|space"),
    COMPILERS("JIT", "C[12] CompilerThre.*|Sweeper thread"),
    COLLECTOR("GC", "GC Thread.*|VM Thread"),
    OTHER("other", ".*");

    private final String label;
    private final Pattern threads;

    CpuPart(String label, String threads) {
        this.label = label;
        this.threads = Pattern.compile(threads);
    }

    /** The first one whose names fit. */
    static CpuPart ofThread(String name) {
        return Stream.of(values())
                .filter(part -> part.threads.matcher(name).matches())
                .findFirst()
                .orElse(OTHER);
    }

    String label() {
        return label;
    }

    /** Under which its share of all processors' time stands in {@link Sample#more}. */
    String key() {
        return "cpu_share_" + name().toLowerCase(Locale.ROOT);
    }
}
