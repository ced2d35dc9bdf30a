package io.ratiskv.cli.bulk;

import io.ratiskv.cli.text.Quoting;
import io.ratiskv.cli.text.Words;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Committed;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Kv;
import io.ratiskv.client.Range;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.Transaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Writes a file of settings in one commit, so that a running application never sees a part of it. The file is held in
 * memory; its readers limit its size.
 */
public final class Publication {
    private final int size;
    private final Map<Bytes, Bytes> values = new LinkedHashMap<>();
    private final Set<String> lists;
    private final List<String> notes;

    /**
     * The result of the commit.
     *
     * @param unchanged keys that were not written because they already had their value
     * @param removed keys that were deleted
     * @param revision of the commit; if nothing had to change, the revision that was read
     */
    public record Result(int unchanged, int removed, long revision) {}

    private Publication(List<SourceRow> rows, Set<String> lists, List<String> notes) {
        this.size = rows.size();
        this.lists = lists;
        this.notes = new ArrayList<>(notes);
        List<Bytes> repeated = new ArrayList<>();
        for (SourceRow row : rows) {
            if (values.put(row.key(), row.value()) != null) {
                repeated.add(row.key());
            }
        }
        if (!repeated.isEmpty()) {
            // As for the application that reads the file.
            this.notes.add("repeated keys: " + repeated.size() + ", the first is " + Quoting.escape(repeated.getFirst())
                    + "; the last row of each key wins");
        }
    }

    /** Reads all rows. The caller closes the source. */
    public static Publication read(RowSource source) throws IOException {
        List<SourceRow> rows = new ArrayList<>();
        for (Optional<SourceRow> row = source.next(); row.isPresent(); row = source.next()) {
            rows.add(row.get());
        }
        return new Publication(rows, source.lists(), source.notes());
    }

    /** The number of rows in the file, including repeated keys. */
    public int size() {
        return size;
    }

    /** What the user should know about the file. */
    public List<String> notes() {
        return notes;
    }

    /**
     * Writes every setting. A list in the file replaces the stored list: its other elements are deleted.
     *
     * @throws TooLargeException if that does not fit into one commit; nothing was written
     */
    public Result merge(Kv db) {
        return result(db.transactReporting(tx -> {
            List<KeyValue> stored = new ArrayList<>();
            for (String list : lists) {
                tx.get(list).ifPresent(stored::add);
                stored.addAll(tx.range(Range.prefix(list + "[").withKeysOnly()).entries());
            }
            values.forEach(tx::put);
            return new Result(0, deleteAbsent(tx, stored), 0);
        }));
    }

    /**
     * Makes the keys under the prefix equal to the file. Only the differences are written and count toward the size of
     * the commit.
     *
     * @throws LoadException if that would delete a key of a deeper folder; nothing was written
     * @throws TooLargeException if they do not fit into one commit; nothing was written
     */
    public Result replace(Kv db, String prefix) {
        return result(db.transactReporting(tx -> {
            List<KeyValue> stored = tx.range(Range.prefix(prefix)).entries();
            requireOwnFolders(prefix, absent(stored));
            Set<Bytes> unchanged = new HashSet<>();
            for (KeyValue entry : stored) {
                Bytes wanted = values.get(entry.key());
                boolean isPermanent = entry.lease() == 0 && entry.expiresAt().isEmpty();
                if (isPermanent && wanted != null && wanted.equals(entry.value())) {
                    unchanged.add(entry.key());
                }
            }
            values.forEach((key, value) -> {
                if (!unchanged.contains(key)) {
                    tx.put(key, value);
                }
            });
            return new Result(unchanged.size(), deleteAbsent(tx, stored), 0);
        }));
    }

    /** Refuses to delete from a deeper folder in which the file has no setting: it may be another application's. */
    private void requireOwnFolders(String prefix, List<KeyValue> absent) {
        NavigableSet<String> own = new TreeSet<>();
        values.keySet().forEach(key -> own.add(key.utf8()));
        String separator = prefix.substring(prefix.offsetByCodePoints(prefix.length(), -1));
        for (KeyValue entry : absent) {
            String key = entry.key().utf8();
            // Brackets enclose the index of a list or the key of a map, which can contain any character.
            String name = key.substring(prefix.length()).split("\\[", 2)[0];
            int last = Math.max(name.lastIndexOf('/'), name.lastIndexOf(separator));
            String folder = prefix + name.substring(0, last + 1);
            if (last >= 0
                    && !Objects.requireNonNullElse(own.ceiling(folder), "").startsWith(folder)) {
                throw new LoadException("--prune would delete " + Words.quote(key) + " from a deeper folder, which may"
                        + " belong to another application; nothing was written. Omit --prune, move that folder, or"
                        + " delete it first: kvctl del " + Words.quote(folder) + " --prefix");
            }
        }
    }

    /** A key with a lease belongs to a running process, not to an earlier version of the file, and is kept. */
    private List<KeyValue> absent(List<KeyValue> stored) {
        return stored.stream()
                .filter(entry -> entry.lease() == 0 && !values.containsKey(entry.key()))
                .toList();
    }

    private int deleteAbsent(Transaction tx, List<KeyValue> stored) {
        List<KeyValue> absent = absent(stored);
        absent.forEach(entry -> tx.delete(entry.key()));
        return absent.size();
    }

    private static Result result(Committed<Result> committed) {
        return new Result(committed.value().unchanged(), committed.value().removed(), committed.revision());
    }
}
