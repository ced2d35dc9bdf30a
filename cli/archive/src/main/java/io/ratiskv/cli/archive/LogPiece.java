package io.ratiskv.cli.archive;

import io.ratiskv.client.ArchiveSource.Entry;
import io.ratiskv.client.ArchiveSource.Mark;
import io.ratiskv.client.Bytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/**
 * One object of the archived log. Besides its entries, it describes the whole archive up to its end, so that an archiver
 * needs only the last piece to continue. Times are in milliseconds since 1970.
 *
 * @param first the entry after the last of the piece before
 * @param last {@code first - 1} if the piece only shows that nothing has happened
 * @param writtenAt by the archiver's clock
 * @param newest the last entry so far
 * @param complete the newest mark so far
 * @param gap the newest gap before this piece
 * @param logBytes the size of all entries so far
 * @param incarnations those of the cluster's members, and {@code history:ID} if it has a history id; the cluster is
 *     recognized by any of them
 */
public record LogPiece(
        long number,
        Kind kind,
        long first,
        long last,
        long writtenAt,
        Newest newest,
        Complete complete,
        Gap gap,
        long logBytes,
        Set<String> incarnations,
        List<Entry> entries) {

    /** Precedes the first piece, which is a gap up to the entry at which the archive begins. */
    static final LogPiece NONE = new LogPiece(
            0,
            Kind.ENTRIES,
            0,
            -1,
            0,
            new Newest(0, 0, 0),
            new Complete(new Mark(-1, 0, 0), 0),
            new Gap(0, -1, 0),
            0,
            Set.of(),
            List.of());

    /** The order is part of the format. */
    public enum Kind {
        ENTRIES,
        /** The entries {@code first} to {@code last} were not archived. */
        GAP,
        /** A standby was promoted, and no piece follows. */
        SEAL
    }

    /**
     * Identifies an entry.
     *
     * @param term 0 after a gap
     * @param checksum of its data; 0 for Raft's own entries
     * @param stamp the wall time of the last entry that has one
     */
    public record Newest(long term, int checksum, long stamp) {
        Newest after(Entry entry) {
            CRC32C crc = new CRC32C();
            crc.update(entry.data().asBuffer());
            return new Newest(
                    entry.term(), (int) crc.getValue(), entry.wallTimeMillis() == 0 ? stamp : entry.wallTimeMillis());
        }
    }

    /** The state at the mark contains every write that was acknowledged before {@code time}, by the archiver's clock. */
    public record Complete(Mark mark, long time) {}

    /**
     * Refers to a piece of the kind {@link Kind#GAP}.
     *
     * @param time when it was written; 0 for the beginning of the archive
     */
    public record Gap(long piece, long last, long time) {}

    /** The newest gap up to and including this piece. */
    public Gap newestGap() {
        return kind == Kind.GAP ? new Gap(number, last, number == 1 ? 0 : writtenAt) : gap;
    }

    LogPiece followedBy(List<Entry> more, Complete nowComplete, Set<String> members, long now) {
        Newest end = newest;
        long bytes = logBytes;
        for (Entry entry : more) {
            end = end.after(entry);
            bytes += entry.data().length();
        }
        return new LogPiece(
                number + 1,
                Kind.ENTRIES,
                last + 1,
                last + more.size(),
                now,
                end,
                nowComplete,
                newestGap(),
                bytes,
                members,
                more);
    }

    /** @param at the piece's number, which may pass over damaged pieces */
    LogPiece followedByGap(long at, long upTo, Set<String> members, long now) {
        return new LogPiece(
                at,
                Kind.GAP,
                last + 1,
                upTo,
                now,
                new Newest(0, 0, newest.stamp()),
                complete,
                newestGap(),
                logBytes,
                members,
                List.of());
    }

    /** @param at if it passes over damaged pieces, the seal skips an entry, so that no replay takes this for the end */
    LogPiece followedBySeal(long at, long now) {
        long end = at == number + 1 ? last : last + 1;
        return new LogPiece(
                at, Kind.SEAL, end + 1, end, now, newest, complete, newestGap(), logBytes, incarnations, List.of());
    }

    LogPiece withoutEntries() {
        return new LogPiece(
                number, kind, first, last, writtenAt, newest, complete, gap, logBytes, incarnations, List.of());
    }

    @SuppressWarnings("EnumOrdinal") // See Kind.
    void write(DataOutputStream out) throws IOException {
        out.writeByte(kind.ordinal());
        out.writeLong(first);
        out.writeLong(last);
        out.writeLong(writtenAt);
        out.writeLong(newest.term());
        out.writeInt(newest.checksum());
        out.writeLong(newest.stamp());
        out.writeLong(complete.mark().index());
        out.writeLong(complete.mark().revision());
        out.writeLong(complete.mark().stateHash());
        out.writeLong(complete.time());
        out.writeLong(gap.piece());
        out.writeLong(gap.last());
        out.writeLong(gap.time());
        out.writeLong(logBytes);
        out.writeInt(incarnations.size());
        for (String incarnation : new TreeSet<>(incarnations)) {
            out.writeUTF(incarnation);
        }
        out.writeInt(entries.size());
        for (Entry entry : entries) {
            out.writeLong(entry.term());
            out.writeLong(entry.wallTimeMillis());
            out.writeInt(entry.data().length());
            out.write(entry.data().toArray());
        }
    }

    @SuppressWarnings("EnumOrdinal") // See Kind.
    static LogPiece read(long number, DataInputStream in) throws IOException {
        Kind kind = Kind.values()[in.readByte()];
        long first = in.readLong();
        long last = in.readLong();
        long writtenAt = in.readLong();
        Newest newest = new Newest(in.readLong(), in.readInt(), in.readLong());
        Complete complete = new Complete(new Mark(in.readLong(), in.readLong(), in.readLong()), in.readLong());
        Gap gap = new Gap(in.readLong(), in.readLong(), in.readLong());
        long logBytes = in.readLong();
        Set<String> incarnations = new HashSet<>();
        for (int i = in.readInt(); i > 0; i--) {
            incarnations.add(in.readUTF());
        }
        List<Entry> entries = new ArrayList<>();
        for (int i = in.readInt(); i > 0; i--) {
            entries.add(new Entry(
                    first + entries.size(), in.readLong(), in.readLong(), Bytes.of(in.readNBytes(in.readInt()))));
        }
        return new LogPiece(
                number, kind, first, last, writtenAt, newest, complete, gap, logBytes, incarnations, entries);
    }
}
