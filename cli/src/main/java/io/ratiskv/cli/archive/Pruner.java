package io.ratiskv.cli.archive;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Deletes what is not needed to restore any point of the retention period. A base is deleted before its files and its
 * log, so an interruption leaves no base that cannot be restored. The newest base is never deleted.
 */
final class Pruner {
    /** A file that no base lists may belong to one that is being written, until it is this old. */
    static final Duration UNLISTED_AGE_MAX = Duration.ofDays(1);

    private Pruner() {}

    /** Returns the number of deleted bases. Holds only the names of files in memory, not all bases. */
    static int prune(Archive archive, Duration keep, long now) throws IOException {
        Set<String> released = new HashSet<>();
        int deleted = 0;
        Map<String, Long> parts = archive.parts();
        List<Base> older = new ArrayList<>();
        // The newest complete base before the period stays, because the period's first points are restored from it.
        for (Archive.BaseName name : archive.baseNames()) {
            Base base = readable(archive, name).orElse(null);
            if (base == null || base.time() > now - keep.toMillis()) {
                break;
            }
            if (parts.keySet().containsAll(base.parts())) {
                for (Base replaced : older) {
                    archive.delete(replaced);
                    released.addAll(replaced.parts());
                    deleted++;
                }
                older.clear();
            }
            older.add(base);
        }
        List<Archive.BaseName> kept = archive.baseNames();
        Set<String> needed = new HashSet<>();
        for (Archive.BaseName name : kept) {
            Optional<Base> base = readable(archive, name);
            if (base.isEmpty()) {
                return deleted; // Another archiver is pruning, and a base that is not listed here may share the files.
            }
            needed.addAll(base.get().parts());
        }
        for (Map.Entry<String, Long> part : parts.entrySet()) {
            if (!needed.contains(part.getKey())
                    && (released.contains(part.getKey()) || part.getValue() < now - UNLISTED_AGE_MAX.toMillis())) {
                archive.deletePart(part.getKey());
            }
        }
        archive.deletePiecesBefore(
                kept.stream().mapToLong(Archive.BaseName::piece).min().orElse(0));
        return deleted;
    }

    private static Optional<Base> readable(Archive archive, Archive.BaseName name) throws IOException {
        try {
            return archive.base(name);
        } catch (ArchiveException e) {
            throw new IOException(e.ofBadObject() + "; nothing is pruned until it is deleted or repaired", e);
        }
    }
}
