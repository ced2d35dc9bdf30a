package io.ratiskv.server.raft.disk;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Reads committed entries from the segment files of a running member. It bypasses Ratis, which would load whole
 * segments into the heap.
 *
 * <p>Thread: any.
 */
public final class SegmentReader {
    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int RECORD_HEAD_BYTES = 5;

    /** Where the last read ended, so that the next one need not start at the beginning of the file. */
    private volatile Cursor cursor = new Cursor(-1, -1, 0);

    /** @param last {@link Long#MAX_VALUE} for the segment that is being written */
    record Segment(Path file, long first, long last) {}

    private record Cursor(long segment, long index, long offset) {}

    /**
     * Reads consecutive entries from the one segment that contains {@code from}.
     *
     * @param to the last entry wanted; it must be committed and written
     * @param bytes reading stops after the entry that reaches this size
     * @return empty if no segment in the directory contains {@code from}
     */
    public List<LogEntryProto> read(Path directory, long from, long to, int bytes) throws IOException {
        try {
            return readOnce(directory, from, to, bytes);
        } catch (NoSuchFileException closedOrPurgedMeanwhile) {
            return readOnce(directory, from, to, bytes);
        }
    }

    private List<LogEntryProto> readOnce(Path directory, long from, long to, int bytes) throws IOException {
        Segment found = null;
        for (Segment segment : list(directory)) {
            found = segment.first() <= from ? segment : found;
        }
        return found == null || found.last() < from ? List.of() : read(found, from, Math.min(to, found.last()), bytes);
    }

    private List<LogEntryProto> read(Segment segment, long from, long to, int bytes) throws IOException {
        Cursor start = cursor;
        if (start.segment() != segment.first() || start.index() > from) {
            start = new Cursor(segment.first(), segment.first(), LogEnd.HEADER_BYTES);
        }
        List<LogEntryProto> entries = new ArrayList<>();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(segment.file()), BUFFER_BYTES)) {
            long size = Files.size(segment.file());
            long offset = start.offset();
            in.skipNBytes(offset);
            long left = bytes;
            for (long index = start.index(); index <= to && left > 0; index++) {
                in.mark(RECORD_HEAD_BYTES);
                long length =
                        SegmentRecord.at(in.readNBytes(RECORD_HEAD_BYTES), 0).end();
                in.reset();
                if (length > Math.min(size - offset, Integer.MAX_VALUE)) {
                    throw damaged(segment, index);
                }
                if (index < from) {
                    in.skipNBytes(length);
                } else {
                    SegmentRecord record = SegmentRecord.at(in.readNBytes((int) length), 0);
                    LogEntryProto entry = record.whole() ? record.entry() : null;
                    if (entry == null || entry.getIndex() != index) {
                        throw damaged(segment, index);
                    }
                    entries.add(entry);
                    left -= length;
                    cursor = new Cursor(segment.first(), index, offset);
                }
                offset += length;
            }
        }
        return entries;
    }

    private static IOException damaged(Segment segment, long index) {
        return new IOException("entry " + index + " in " + segment.file() + " is damaged");
    }

    /** Oldest first. */
    static List<Segment> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        List<Segment> segments = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Matcher name = NAME.matcher(file.getFileName().toString());
                if (name.matches()) {
                    segments.add(
                            name.group(1) != null
                                    ? new Segment(file, Long.parseLong(name.group(1)), Long.MAX_VALUE)
                                    : new Segment(file, Long.parseLong(name.group(2)), Long.parseLong(name.group(3))));
                }
            }
        }
        segments.sort(Comparator.comparingLong(Segment::first));
        return segments;
    }
}
