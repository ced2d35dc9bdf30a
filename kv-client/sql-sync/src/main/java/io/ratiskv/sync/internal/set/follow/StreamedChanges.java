package io.ratiskv.sync.internal.set.follow;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Event;
import io.ratiskv.client.KvClient;
import io.ratiskv.sync.internal.job.Ticker;
import io.ratiskv.sync.internal.set.Marker;
import io.ratiskv.sync.internal.set.SetKeys;
import io.ratiskv.sync.internal.set.copy.CopiedTable;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Collects the latest value of each key of a set that has changed, separately up to the latest marker and after it. */
final class StreamedChanges implements AutoCloseable {
    /** A transaction takes no further markers beyond this size. */
    private static final long BATCH_BYTES_MAX = 1024 * 1024;

    /** Larger changes between two markers are not kept. Unless taken, they are read again from the history. */
    private static final long AFTER_MARKER_BYTES_MAX = 4 * 1024 * 1024;

    /** The changes of other tables have no size here, and the caller may have a transaction open. */
    private static final Duration RECEIVE_MAX = Duration.ofSeconds(1);

    /** The memory of a change besides its key and value. */
    private static final int CHANGE_OVERHEAD_BYTES = 128;

    private final SetKeys keys;
    private final Map<String, CopiedTable> tables;
    private final SetWatch watch;
    private final Map<Bytes, Optional<Bytes>> afterMarker = new LinkedHashMap<>();
    private final Map<Bytes, Optional<Bytes>> upToMarker = new LinkedHashMap<>();
    private long afterMarkerBytes;
    private long upToMarkerBytes;
    private long applied;
    private @Nullable Marker marker;
    private boolean hasProblemChanged;
    private boolean isPartial;

    /** @param tables by folder */
    StreamedChanges(KvClient db, String job, SetKeys keys, Map<String, CopiedTable> tables, long applied) {
        this.keys = keys;
        this.tables = tables;
        this.applied = applied;
        this.watch = new SetWatch(db, job, keys, applied);
    }

    /** Adds whole revisions, and returns whether the store has responded and had no further changes. */
    boolean receive() throws SQLException {
        Optional<List<Event>> events = watch.next(SetWatch.POLL_TIMEOUT);
        if (events.isEmpty()) {
            return false;
        }
        Ticker limit = new Ticker(RECEIVE_MAX);
        limit.restart();
        while (events.isPresent()) {
            add(events.get());
            if (upToMarkerBytes > BATCH_BYTES_MAX || isOverflowing() || limit.isDue()) {
                return false;
            }
            events = watch.next(Duration.ZERO);
        }
        return true;
    }

    private void add(List<Event> revision) {
        Marker found = null;
        boolean hasProblem = false;
        for (Event event : revision) {
            if (keys.isMarker(event.key())) {
                found = event.isPut() ? Marker.decode(event.keyValue()) : null;
            } else if (event.key().equals(keys.problem())) {
                hasProblem = true;
            } else if (tables.containsKey(keys.folderOf(event.key()))) {
                Bytes value = event.keyValue().value();
                afterMarker.put(event.key(), event.isPut() ? Optional.of(value) : Optional.empty());
                afterMarkerBytes += (long) event.key().length() + value.length() + CHANGE_OVERHEAD_BYTES;
            }
        }
        hasProblemChanged |= hasProblem && found == null;
        if (found != null) {
            marker = found;
            upToMarker.putAll(afterMarker);
            upToMarkerBytes += afterMarkerBytes;
            afterMarker.clear();
            afterMarkerBytes = 0;
        }
    }

    /** The changes are those after this revision. */
    long applied() {
        return applied;
    }

    /** Returns the latest marker, unless it has been applied. */
    Optional<Marker> marker() {
        return Optional.ofNullable(marker);
    }

    /** Returns the changes up to that marker. */
    RowsToWrite rows() {
        return rowsOf(upToMarker);
    }

    /** Returns whether there are changes whose marker is yet to come, and no others. */
    boolean awaitsMarker() {
        return marker == null && !afterMarker.isEmpty();
    }

    /** Removes and returns the changes that {@linkplain #awaitsMarker await their marker}. */
    RowsToWrite take() {
        RowsToWrite rows = rowsOf(afterMarker);
        afterMarker.clear();
        afterMarkerBytes = 0;
        isPartial = true;
        return rows;
    }

    /** Returns whether some of the changes after {@link #applied} have been {@linkplain #take taken}. */
    boolean isPartial() {
        return isPartial;
    }

    private RowsToWrite rowsOf(Map<Bytes, Optional<Bytes>> changes) {
        Map<CopiedTable, Map<Bytes, Optional<Bytes>>> byTable = new LinkedHashMap<>();
        changes.forEach((key, value) -> byTable.computeIfAbsent(
                        requireNonNull(tables.get(keys.folderOf(key))), table -> new LinkedHashMap<>())
                .put(key, value));
        return RowsToWrite.of(byTable);
    }

    void advance() {
        applied = requireNonNull(marker).revision();
        marker = null;
        upToMarker.clear();
        upToMarkerBytes = 0;
        isPartial = false;
    }

    int size() {
        return upToMarker.size() + afterMarker.size();
    }

    boolean isOverflowing() {
        return afterMarkerBytes > AFTER_MARKER_BYTES_MAX;
    }

    /** Returns whether the capture's problem has changed since the last call. */
    boolean takeProblemChange() {
        boolean hasChanged = hasProblemChanged;
        hasProblemChanged = false;
        return hasChanged;
    }

    @Override
    public void close() {
        watch.close();
    }
}
