package io.ratiskv.server.raft.disk;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * The terms of the entries that a snapshot replaces. With them, a member can tell whether a snapshot continues its own
 * committed entries, although neither side has the log in between.
 *
 * <p>A history may begin anywhere. Release 0.3 records none, and only the newest {@link #TERMS_MAX} terms are kept.
 */
public final class TermHistory {
    static final int TERMS_MAX = 4_096;

    /** Of a member without a snapshot. */
    public static final TermHistory NONE = new TermHistory(List.of(), LogEnd.NOTHING);

    /** The first known entry of each term, in order. */
    private final List<TermIndex> starts;

    private final long end;

    private TermHistory(List<TermIndex> starts, long end) {
        this.starts = List.copyOf(starts.subList(Math.max(0, starts.size() - TERMS_MAX), starts.size()));
        this.end = end;
    }

    /** Returns the history in a snapshot's manifest. It includes at least the snapshot's last entry. */
    public static TermHistory of(SnapshotManifest manifest) {
        List<TermIndex> starts = manifest.getTermsList().stream()
                .map(start -> TermIndex.valueOf(start.getTerm(), start.getIndex()))
                .toList();
        return new TermHistory(
                starts.isEmpty() ? List.of(TermIndex.valueOf(manifest.getTerm(), manifest.getIndex())) : starts,
                manifest.getIndex());
    }

    /** Returns the history of a snapshot, or {@link #NONE}. */
    public static TermHistory of(SnapshotArchive.@Nullable Stored snapshot) {
        return snapshot == null ? NONE : of(snapshot.manifest());
    }

    /**
     * Continues this history up to an applied entry. It starts anew after any entry that the log lacks.
     *
     * @param log returns the entry at an index, or null
     */
    public TermHistory upTo(TermIndex last, LongFunction<@Nullable TermIndex> log) {
        List<TermIndex> known = new ArrayList<>(last.getIndex() < end ? List.of() : starts);
        for (long index = Math.min(end + 1, last.getIndex()); index <= last.getIndex(); index++) {
            TermIndex entry = index == last.getIndex() ? last : log.apply(index);
            if (entry == null) {
                known.clear();
            } else if (known.isEmpty() || known.get(known.size() - 1).getTerm() != entry.getTerm()) {
                known.add(entry);
            }
        }
        return new TermHistory(known, last.getIndex());
    }

    /**
     * Returns the entry at an index. If the history does not reach that index, returns the nearest entry that it knows;
     * null if it knows none.
     */
    public @Nullable TermIndex nearest(long index) {
        long within = Math.min(index, end);
        for (int i = starts.size() - 1; i >= 0; i--) {
            if (starts.get(i).getIndex() <= within) {
                return TermIndex.valueOf(starts.get(i).getTerm(), within);
            }
        }
        return starts.isEmpty() ? null : starts.get(0);
    }

    List<TermStart> toMessages() {
        return starts.stream()
                .map(start -> TermStart.newBuilder()
                        .setTerm(start.getTerm())
                        .setIndex(start.getIndex())
                        .build())
                .toList();
    }
}
