package io.ratiskv.cli.archive;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Deletes what is not needed to restore any point of the retention period. A base is deleted before its files and its
 * log, so an interruption leaves no base that cannot be restored. The newest base is never deleted.
 */
final class Pruner {
    /** A file that no base lists may belong to one that is being written, until it is this old. */
    static final Duration UNLISTED_AGE_MAX = Duration.ofDays(1);

    private Pruner() {}

    /**
     * Prunes the archive.
     *
     * @param sweep whether to look for leftovers also if no base has expired
     * @return the number of deleted bases
     */
    static int prune(Archive archive, Duration keep, long now, boolean sweep) throws IOException {
        List<Base> bases = readable(archive);
        Set<String> released = new HashSet<>();
        int deleted = 0;
        // The newest base before the period stays, because the period's first points are restored from it.
        while (deleted + 1 < bases.size() && bases.get(deleted + 1).time() <= now - keep.toMillis()) {
            archive.delete(bases.get(deleted));
            released.addAll(bases.get(deleted++).parts());
        }
        if (deleted == 0 && !sweep) {
            return 0;
        }
        List<Base> kept = readable(archive);
        Set<String> needed = new HashSet<>();
        kept.forEach(base -> needed.addAll(base.parts()));
        for (Map.Entry<String, Long> part : archive.parts().entrySet()) {
            if (!needed.contains(part.getKey())
                    && (released.contains(part.getKey()) || part.getValue() < now - UNLISTED_AGE_MAX.toMillis())) {
                archive.deletePart(part.getKey());
            }
        }
        long firstNeeded = kept.stream().mapToLong(Base::piece).min().orElse(0);
        for (long number : archive.pieces(0)) {
            if (number < firstNeeded) {
                archive.deletePiece(number);
            }
        }
        return deleted;
    }

    private static List<Base> readable(Archive archive) throws IOException {
        Archive.Bases bases = archive.bases();
        if (!bases.problems().isEmpty()) {
            throw new IOException(bases.problems().get(0) + "; nothing is pruned until it is deleted or repaired");
        }
        return bases.good();
    }
}
