package io.ratiskv.server.raft.disk;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The terms of the entries that a snapshot replaces. With them, a member can tell whether a snapshot continues its own
 * committed entries, although neither side has the log in between.
 *
 * <p>Members that have forgotten a term may elect a second leader in it. Each term therefore has a sample: the checksum
 * of its first entry with commands.
 *
 * <p>A history may begin anywhere. Release 0.3 records none, and only the newest {@link #TERMS_MAX} terms are kept.
 */
public final class TermHistory {
    private static final Logger LOG = LoggerFactory.getLogger(TermHistory.class);

    static final int TERMS_MAX = 4_096;

    /** A term begins with a configuration, and more may precede its first commands. */
    private static final int SAMPLE_SEARCH_MAX = 64;

    /** Of a member without a snapshot. */
    public static final TermHistory NONE = new TermHistory(List.of(), LogEnd.NOTHING);

    /** The first known entry of each term, in order. */
    private final List<TermStart> starts;

    private final long end;

    private TermHistory(List<TermStart> starts, long end) {
        this.starts = List.copyOf(starts.subList(Math.max(0, starts.size() - TERMS_MAX), starts.size()));
        this.end = end;
    }

    /** Returns the history in a snapshot's manifest. It includes at least the snapshot's last entry. */
    public static TermHistory of(SnapshotManifest manifest) {
        List<TermStart> starts = manifest.getTermsList();
        return new TermHistory(
                starts.isEmpty() ? List.of(start(manifest.getTerm(), manifest.getIndex())) : starts,
                manifest.getIndex());
    }

    /** Returns the history of a snapshot, or {@link #NONE}. */
    public static TermHistory of(SnapshotArchive.@Nullable Stored snapshot) {
        return snapshot == null ? NONE : of(snapshot.manifest());
    }

    /**
     * Continues this history up to an applied entry. It restarts after any entry that the log lacks.
     *
     * @param log returns the entry at an index, or null
     */
    public TermHistory upTo(TermIndex last, LongFunction<@Nullable TermIndex> log) {
        List<TermStart> known = new ArrayList<>(last.getIndex() < end ? List.of() : starts);
        for (long index = Math.min(end + 1, last.getIndex()); index <= last.getIndex(); index++) {
            TermIndex entry = index == last.getIndex() ? last : log.apply(index);
            if (entry == null) {
                known.clear();
            } else if (known.isEmpty() || known.get(known.size() - 1).getTerm() != entry.getTerm()) {
                known.add(start(entry.getTerm(), index));
            }
        }
        return new TermHistory(known, last.getIndex());
    }

    /**
     * Adds the missing samples that the log can provide. Reads a few entries for each.
     *
     * @param log Ratis' directory of segments
     */
    public TermHistory sampledFrom(Path log) throws IOException {
        long logStart = LogStart.first(log).orElse(Long.MAX_VALUE);
        List<TermStart> sampled = new ArrayList<>();
        for (int i = 0; i < starts.size(); i++) {
            TermStart start = starts.get(i);
            long termEnd = i + 1 < starts.size() ? starts.get(i + 1).getIndex() - 1 : end;
            long to = Math.min(termEnd, start.getIndex() + SAMPLE_SEARCH_MAX);
            sampled.add(start.hasSample() ? start : withSample(start, log, Math.max(start.getIndex(), logStart), to));
        }
        return new TermHistory(sampled, end);
    }

    /** A damaged entry must not prevent the snapshot that replaces it. */
    private static TermStart withSample(TermStart start, Path log, long from, long to) {
        SegmentReader reader = new SegmentReader();
        try {
            for (long index = from; index <= to; index++) {
                for (LogEntryProto entry : reader.read(log, index, index, 1)) {
                    if (entry.getTerm() == start.getTerm() && entry.hasStateMachineLogEntry()) {
                        return start.toBuilder()
                                .setSample(
                                        TermSample.newBuilder().setIndex(index).setCrc32C(checksumOf(entry)))
                                .build();
                    }
                }
            }
        } catch (IOException e) {
            LOG.warn("The first commands of term {} cannot be read. Check the disk: {}", start.getTerm(), e.toString());
        }
        return start;
    }

    /** The CRC-32C of an entry's commands, which are the same bytes on all members. */
    public static int checksumOf(LogEntryProto entry) {
        CRC32C crc = new CRC32C();
        entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBufferList().forEach(crc::update);
        return (int) crc.getValue();
    }

    /** Returns an entry of this history that the samples show to differ in the other one, or null. */
    public @Nullable TermIndex conflictWith(TermHistory other) {
        OptionalLong index = LongStream.concat(samplesRefutedBy(other), other.samplesRefutedBy(this))
                .min();
        return index.isPresent() ? nearest(index.getAsLong()) : null;
    }

    private LongStream samplesRefutedBy(TermHistory other) {
        return starts.stream()
                .filter(start -> start.hasSample() && other.refutes(start.getTerm(), start.getSample()))
                .mapToLong(start -> start.getSample().getIndex());
    }

    private boolean refutes(long term, TermSample sample) {
        TermStart own = startOf(sample.getIndex());
        if (own == null || sample.getIndex() > end) {
            return false;
        }
        return own.getTerm() != term
                || (own.hasSample()
                        && own.getSample().getIndex() == sample.getIndex()
                        && own.getSample().getCrc32C() != sample.getCrc32C());
    }

    /**
     * Returns the entry at an index. If the history does not reach that index, returns the nearest entry that it knows;
     * null if it knows none.
     */
    public @Nullable TermIndex nearest(long index) {
        if (starts.isEmpty()) {
            return null;
        }
        long within = Math.max(starts.get(0).getIndex(), Math.min(index, end));
        return TermIndex.valueOf(requireNonNull(startOf(within)).getTerm(), within);
    }

    /** The last start at or before an index. */
    private @Nullable TermStart startOf(long index) {
        for (int i = starts.size() - 1; i >= 0; i--) {
            if (starts.get(i).getIndex() <= index) {
                return starts.get(i);
            }
        }
        return null;
    }

    private static TermStart start(long term, long index) {
        return TermStart.newBuilder().setTerm(term).setIndex(index).build();
    }

    List<TermStart> toMessages() {
        return starts;
    }
}
