package io.ratiskv.cli.archive;

import io.ratiskv.client.ArchiveSource.Entry;
import io.ratiskv.client.ArchiveSource.Mark;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * Applies an archive to a replica: a base, and then the log. The state hash is compared at every mark. A restore does
 * this once, and a standby continuously.
 *
 * <p>Thread: one; {@link #progress} and {@link #position} on any.
 */
public final class Replay {
    /** A larger difference between the leader's and the archiver's clock is reported. */
    private static final Duration SKEW_MAX = Duration.ofSeconds(30);

    private final Archive archive;
    private final Replica replica;
    private final Listener listener;
    private volatile Progress progress;
    private volatile Replica.Position position;
    /** The bases that have been read, without their files, so that a waiting standby reads each only once. */
    private final Map<String, Base> seenBases = new HashMap<>();
    /** False while the replica's last entries, and so their times, are from an earlier process. */
    private boolean isFromBase;

    /** Receives what a person should know. */
    public interface Listener {
        void note(String sentence);

        void at(String what, long done, long total);
    }

    /**
     * How far the archive has been applied. Times are in milliseconds since 1970, or 0 if unknown.
     *
     * @param piece the next one to read
     * @param stamp the replica holds no write that is later
     * @param completeAt the replica holds every write that was acknowledged before
     */
    public record Progress(long piece, long stamp, long completeAt) {
        public static final Progress NONE = new Progress(0, 0, 0);
    }

    /** Why {@link #advance} returned. */
    enum Stop {
        /** The next entry lies beyond the point. */
        REACHED,
        /** There are no more pieces for now, or the caller's time is over. */
        PAUSED,
        SEALED,
        /** The next entry is not in the archive. */
        BROKEN
    }

    record Outcome(Stop stop, String problem) {}

    /** @param progress may be older than the replica */
    public Replay(Archive archive, Replica replica, Progress progress, Listener listener) {
        this.archive = archive;
        this.replica = replica;
        this.listener = listener;
        this.progress = progress;
        this.position = replica.position();
    }

    public Progress progress() {
        return progress;
    }

    public Replica.Position position() {
        return position;
    }

    /**
     * Brings the replica to the point, from a base if it is empty or the log does not lead there.
     *
     * @return false if the archive ended at the point, so that later pieces could still belong to it
     * @throws ArchiveException if the point cannot be reached; the message names the nearest that can
     */
    public boolean restore(RestorePoint point) throws IOException {
        if (progress.stamp() > point.time() || position.revision() > point.revisionMax()) {
            throw alreadyBeyond(point);
        }
        Archive.Tail tail = archive.tail();
        requireNotBeyond(tail.piece(), point);
        if (position.index() < 0 && !loadBase(point::isAfter, () -> false)) {
            throw noBase(point);
        }
        long first = progress.piece();
        while (true) {
            Outcome outcome = advance(point, RestorePoint.NONE, () -> {
                listener.at("applying the log", progress.piece() - first, tail.number() - first + 1);
                // A busy archive would never end.
                return point.equals(RestorePoint.LATEST) && progress.piece() > tail.number();
            });
            if (outcome.stop() == Stop.PAUSED && progress.piece() <= tail.number()) {
                outcome = new Outcome(
                        Stop.BROKEN,
                        Archive.missing(Archive.pieceName(progress.piece())).ofBadObject());
            }
            boolean isBroken = outcome.stop() == Stop.BROKEN;
            if (outcome.stop() == Stop.REACHED || (!isBroken && point.equals(RestorePoint.LATEST))) {
                return outcome.stop() == Stop.REACHED;
            }
            if (isBroken && loadBase(point::isAfter, () -> false)) {
                continue;
            }
            if (progress.completeAt() >= point.time() && !point.equals(RestorePoint.LATEST)) {
                return false;
            }
            if (position.revision() == point.revisionMax()) {
                listener.note("warning: revision " + (point.revisionMax() + 1) + " is not in the archive"
                        + (isBroken ? ", because " + outcome.problem() : "")
                        + ". Messages and other changes without a revision may be missing after "
                        + words(Math.max(progress.completeAt(), progress.stamp())));
                return false;
            }
            throw unreachable(
                    point,
                    isBroken ? outcome.problem() : "the archive ends earlier",
                    progress.completeAt(),
                    position.revision());
        }
    }

    /** Refuses at once what a long replay would refuse at its end. */
    private static void requireNotBeyond(LogPiece tail, RestorePoint point) {
        Mark mark = tail.complete().mark();
        boolean isTooLate = point.time() != RestorePoint.NONE
                && point.time() > tail.complete().time()
                && point.time() >= tail.newest().stamp();
        boolean isTooHigh = point.revisionMax() != RestorePoint.NONE && point.revisionMax() > mark.revision();
        if (mark.index() == tail.last() && (isTooLate || isTooHigh)) {
            throw unreachable(point, "the archive ends earlier", tail.complete().time(), mark.revision());
        }
    }

    private static ArchiveException unreachable(RestorePoint point, String why, long completeAt, long revision) {
        return ArchiveException.refused(
                "cannot restore " + point.words() + ": " + why + ". The last reachable point is revision "
                        + revision + " (--before-revision " + (revision + 1) + ")"
                        + (completeAt == 0 ? "" : ", with all writes up to " + words(completeAt)));
    }

    private ArchiveException noBase(RestorePoint point) throws IOException {
        Optional<Base> later = archive.bases().good().stream()
                .filter(base -> !point.isAfter(base))
                .findFirst();
        return ArchiveException.refused("cannot restore " + point.words() + ": the archive has no usable base before it"
                + later.map(base -> ". The first reachable point is " + words(base.time()) + ", revision "
                                + base.state().revision())
                        .orElse("; 'kvctl archive show' lists what it holds"));
    }

    private ArchiveException alreadyBeyond(RestorePoint point) {
        return ArchiveException.refused("this standby is already beyond " + point.words() + ", at revision "
                + position.revision() + "; 'kvctl snapshot restore' restores earlier points from the archive");
    }

    /**
     * Loads the newest intact base that is eligible and ahead of the replica.
     *
     * @param isEligible receives a base without its files
     * @return false if there is none, or if the load was abandoned; the replica then keeps its state
     */
    boolean loadBase(Predicate<Base> isEligible, BooleanSupplier shouldAbandon) throws IOException {
        List<Archive.BaseName> names = archive.baseNames();
        for (int i = names.size() - 1; i >= 0 && names.get(i).index() > position.index(); i--) {
            Archive.BaseName name = names.get(i);
            try {
                if (!seenBases.containsKey(name.name())) {
                    archive.base(name).ifPresent(base -> seenBases.put(name.name(), base.withFiles(List.of())));
                }
                Base seen = seenBases.get(name.name());
                Optional<Base> base = seen != null && isEligible.test(seen) ? archive.base(name) : Optional.empty();
                if (base.isPresent()) {
                    return load(base.get(), shouldAbandon);
                }
            } catch (ArchiveException e) {
                listener.note("warning: the base " + name.name() + " cannot be used: " + e.ofBadObject());
            }
        }
        return false;
    }

    private boolean load(Base base, BooleanSupplier shouldAbandon) throws IOException {
        replica.beginBase(base.format(), base.bytes());
        long done = 0;
        for (Base.File one : base.files()) {
            CRC32C crc = new CRC32C();
            replica.addToFile(one.file().name(), new byte[0]);
            for (String name : one.parts()) {
                if (shouldAbandon.getAsBoolean()) {
                    return false;
                }
                byte[] part = archive.part(name);
                crc.update(part);
                replica.addToFile(one.file().name(), part);
                done += part.length;
                listener.at("reading the base", done, base.bytes());
            }
            if ((int) crc.getValue() != one.file().checksum()) {
                throw ArchiveException.badObject(
                        Archive.baseName(base),
                        "has a file " + one.file().name() + " that does not match its checksum");
            }
        }
        position = replica.endBase(base.state());
        isFromBase = true;
        progress = new Progress(base.piece(), base.time(), 0);
        return true;
    }

    /**
     * Applies pieces until something stops it.
     *
     * @param writtenBy pieces that were archived later than this are not applied yet
     * @param shouldPause is asked before each piece
     */
    Outcome advance(RestorePoint point, long writtenBy, BooleanSupplier shouldPause) throws IOException {
        while (!shouldPause.getAsBoolean()) {
            String problem = "";
            LogPiece piece = null;
            long number = progress.piece();
            // A later piece serves as well if the bad ones held nothing that the replica lacks.
            while (piece == null) {
                try {
                    piece = archive.piece(number).orElse(null);
                } catch (ArchiveException e) {
                    problem = problem.isEmpty() ? e.ofBadObject() : problem;
                    number++;
                    continue;
                }
                if (piece == null) {
                    List<Long> later = archive.pieces(number);
                    if (later.isEmpty()) {
                        return new Outcome(problem.isEmpty() ? Stop.PAUSED : Stop.BROKEN, problem);
                    }
                    if (later.get(0) == number) {
                        // Written just now, or listed although it cannot be read.
                        piece = archive.piece(number).orElse(null);
                    }
                    if (piece == null) {
                        problem = problem.isEmpty()
                                ? Archive.missing(Archive.pieceName(number)).ofBadObject()
                                : problem;
                        number = Math.max(number + 1, later.get(0));
                    }
                }
            }
            Optional<Outcome> stop = apply(piece, problem, point, writtenBy);
            if (stop.isPresent()) {
                return stop.get();
            }
        }
        return new Outcome(Stop.PAUSED, "");
    }

    private Optional<Outcome> apply(LogPiece piece, String skipped, RestorePoint point, long writtenBy) {
        long index = position.index();
        if (piece.kind() == LogPiece.Kind.GAP ? piece.last() > index : piece.first() > index + 1) {
            long resumes = piece.kind() == LogPiece.Kind.GAP ? piece.last() + 1 : piece.first();
            return Optional.of(new Outcome(
                    Stop.BROKEN,
                    skipped.isEmpty()
                            ? "the archive has a gap from entry " + (index + 1) + " to " + (resumes - 1)
                            : skipped));
        }
        if (piece.kind() == LogPiece.Kind.SEAL) {
            return Optional.of(new Outcome(Stop.SEALED, ""));
        }
        if (piece.writtenAt() > writtenBy) {
            return Optional.of(new Outcome(Stop.PAUSED, ""));
        }
        long stamp = progress.stamp();
        boolean isReached = false;
        for (Entry entry : piece.entries()) {
            if (entry.index() <= index) {
                if (!isFromBase && entry.wallTimeMillis() > point.time()) {
                    throw alreadyBeyond(point);
                }
                continue;
            }
            isReached = isBeyond(entry, piece, point);
            if (isReached) {
                break;
            }
            replica.apply(entry, point.revisionMax());
            stamp = entry.wallTimeMillis() == 0 ? stamp : entry.wallTimeMillis();
            index = entry.index();
        }
        Mark mark = piece.complete().mark();
        if (mark.index() == index) {
            replica.verify(mark);
        }
        position = replica.position();
        if (isReached || position.isAtLimit()) {
            progress = new Progress(piece.number(), stamp, isReached ? point.time() : progress.completeAt());
            return Optional.of(new Outcome(Stop.REACHED, ""));
        }
        progress = new Progress(piece.number() + 1, stamp, piece.complete().time());
        return Optional.empty();
    }

    private boolean isBeyond(Entry entry, LogPiece piece, RestorePoint point) {
        if (point.time() == RestorePoint.NONE || entry.data().isEmpty()) {
            return false;
        }
        if (entry.wallTimeMillis() == 0) {
            if (piece.writtenAt() > point.time() && progress.completeAt() < point.time()) {
                throw unreachable(
                        point,
                        "entry " + entry.index() + " has no time, because its leader ran an older version",
                        progress.completeAt(),
                        position.revision());
            }
            return piece.writtenAt() > point.time();
        }
        boolean isBeyond = entry.wallTimeMillis() > point.time();
        if (isBeyond && entry.wallTimeMillis() > piece.writtenAt() + SKEW_MAX.toMillis()) {
            listener.note(
                    "warning: the restore ends before an entry that the leader stamped " + words(entry.wallTimeMillis())
                            + ", but that was archived at " + words(piece.writtenAt())
                            + ". A clock was wrong, so it may end too early; --before-revision does not depend on clocks");
        }
        return isBeyond;
    }

    private static String words(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
