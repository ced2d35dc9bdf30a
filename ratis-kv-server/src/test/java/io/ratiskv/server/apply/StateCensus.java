package io.ratiskv.server.apply;

import static java.util.Objects.requireNonNull;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreCursor;
import java.io.File;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Counts what a state holds and reads. It knows no table or cache by name, so it also covers future ones.
 */
public final class StateCensus {
    private static final ClassValue<Map<String, Field>> FIELDS = new ClassValue<>() {
        @Override
        protected Map<String, Field> computeValue(Class<?> type) {
            Map<String, Field> references = new TreeMap<>();
            for (Field field : type.getDeclaredFields()) {
                if (!field.getType().isPrimitive() && !Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    references.put("objects in " + type.getSimpleName() + "." + field.getName(), field);
                }
            }
            return references;
        }
    };

    private final Map<String, Long> sizes = new TreeMap<>();
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Map.Entry<String, Object>> unvisited = new ArrayDeque<>();

    private StateCensus() {}

    /** Measures each column family, each kind of file, and each field in memory. */
    public static Map<String, Long> sizes(ReplicatedState state, Path directory) {
        state.flush();
        StateCensus census = new StateCensus();
        census.countRows(state.store());
        census.countFiles(directory);
        census.countMemory(state);
        return census.sizes;
    }

    /** Counts the rows that a request examines on this thread, including the deletion markers that RocksDB skips. */
    public static long rowsExaminedBy(ReplicatedState state, Runnable request) {
        return count(
                state,
                request,
                counters -> counters.getInternalKeySkippedCount()
                        + counters.getInternalDeleteSkippedCount()
                        + counters.getSeekOnMemtableCount()
                        + counters.getFromMemtableCount());
    }

    /** Counts RocksDB's comparisons of keys on this thread, which also show the cost of deleted ranges. */
    public static long keysComparedBy(ReplicatedState state, Runnable request) {
        return count(state, request, PerfContext::getUserKeyComparisonCount);
    }

    private static long count(ReplicatedState state, Runnable request, ToLongFunction<PerfContext> counted) {
        RocksDB database = database(state.store());
        database.setPerfLevel(PerfLevel.ENABLE_COUNT);
        try {
            PerfContext counters = database.getPerfContext();
            counters.reset();
            request.run();
            return counted.applyAsLong(counters);
        } finally {
            database.setPerfLevel(PerfLevel.DISABLE);
        }
    }

    /** Whether RocksDB has no flush or compaction left to do. */
    public static boolean isAtRest(ReplicatedState state) throws RocksDBException {
        RocksDB database = database(state.store());
        return database.getAggregatedLongProperty("rocksdb.num-immutable-mem-table") == 0
                && database.getAggregatedLongProperty("rocksdb.compaction-pending") == 0
                && database.getLongProperty("rocksdb.num-running-compactions") == 0;
    }

    private void countRows(RocksStore store) {
        for (Family family : Family.values()) {
            // In these families, the first byte of a key names its table.
            boolean shared = family == Family.META || family == Family.LEASES || family == Family.SESSIONS;
            long[] rows = new long[256];
            long bytes = 0;
            try (StoreCursor cursor = store.cursorOverAll(family)) {
                for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
                    rows[shared ? cursor.key()[0] & 0xFF : 0]++;
                    bytes += cursor.row().length;
                }
            }
            add("bytes of " + family, bytes);
            for (int table = 0; table < rows.length; table++) {
                if (rows[table] > 0) {
                    add("rows of " + family + " " + table, rows[table]);
                }
            }
        }
    }

    private void countFiles(Path directory) {
        for (File file : requireNonNull(directory.toFile().listFiles())) {
            String kind = file.getName().replaceAll("\\d+", "N");
            add("files " + kind, 1);
            add("bytes of files " + kind, file.length());
        }
    }

    private void countMemory(ReplicatedState state) {
        reach("state", state);
        while (!unvisited.isEmpty()) {
            Map.Entry<String, Object> next = unvisited.remove();
            visit(next.getKey(), next.getValue());
        }
    }

    private void visit(String name, Object object) {
        if (object instanceof Map<?, ?> map) {
            reach(name, map.keySet().toArray());
            reach(name, map.values().toArray());
        } else if (object instanceof Collection<?> collection) {
            reach(name, collection.toArray());
        } else if (object instanceof Object[] elements) {
            add(name, elements.length);
            Arrays.stream(elements).forEach(element -> reach(name, element));
        } else if (object.getClass().isArray()) {
            add("bytes in memory", Array.getLength(object));
        } else if (object.getClass().getName().startsWith("io.ratiskv.server.")) {
            add(name, 1);
            FIELDS.get(object.getClass()).forEach((label, field) -> reach(label, read(field, object)));
        }
    }

    private void reach(String name, @Nullable Object object) {
        if (object != null && seen.add(object)) {
            unvisited.add(Map.entry(name, object));
        }
    }

    private void add(String name, long amount) {
        sizes.merge(name, amount, Long::sum);
    }

    private static RocksDB database(RocksStore store) {
        Field field = requireNonNull(FIELDS.get(RocksStore.class).get("objects in RocksStore.database"));
        return (RocksDB) requireNonNull(read(field, store));
    }

    private static @Nullable Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
