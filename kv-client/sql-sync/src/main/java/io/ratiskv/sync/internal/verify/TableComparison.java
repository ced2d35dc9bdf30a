package io.ratiskv.sync.internal.verify;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Compares a table with a prefix, in chunks. It first goes through the rows in the database's order, and then through
 * the keys in the store's order, so the two need not sort alike. Each chunk reads a short snapshot and takes no locks.
 *
 * <p>Under concurrent writes, a mismatch is only a <em>suspect</em>. A repair copies every suspect again, which is
 * harmless; a verification {@linkplain Verification examines} it together with the job's bookmark.
 */
public record TableComparison(KvClient db, Database database, KeyedTable table, List<Column> primaryKey, Rule rule) {
    private static final String ROWS = "rows ";
    private static final String KEYS = "keys ";

    /** Bounds the values that wait for {@link Rule#refine}. */
    private static final int UNREFINED_BYTES_MAX = 2 * 1024 * 1024;

    /** A row and the value of its key. */
    public record Pair(Bytes key, KeyedTable.Row row, Bytes value) {}

    /** How a row and a value are compared. */
    @FunctionalInterface
    public interface Rule {
        /** Returns how they differ; empty if they are equal. */
        Optional<String> difference(Bytes key, KeyedTable.Row row, Bytes value);

        /** Returns the final rule for these pairs, which differ by this one. It may query the database. */
        default Rule refine(List<Pair> differing) throws SQLException {
            return this;
        }
    }

    /** Starts to compare the table with the store at a revision, or with its latest state if the revision is 0. */
    public Scan scan(long revision) {
        return new Scan(revision);
    }

    /** Returns whether a {@link Scan#position} lies in this table. */
    boolean contains(String position) {
        String prefix = table.keys().prefix();
        return position.startsWith(KEYS + prefix) || position.startsWith(ROWS + prefix);
    }

    /** A comparison in progress. A chunk that fails can be repeated. */
    public final class Scan {
        private final long revision;
        private @Nullable Bytes lastRow;
        private boolean areRowsDone;
        private @Nullable Bytes nextKey = Bytes.of(table.keys().prefix());
        private long compared;
        private long equal;

        private Scan(long revision) {
            this.revision = revision;
        }

        /** Returns the number of rows that equaled their keys at once. */
        long equal() {
            return equal;
        }

        public boolean areRowsDone() {
            return areRowsDone;
        }

        public long compared() {
            return compared;
        }

        public boolean isDone() {
            return nextKey == null;
        }

        /** Returns where the next chunk starts, for {@link #continueAt}; empty at the start and at the end. */
        String position() {
            Bytes key = areRowsDone ? nextKey : lastRow;
            return key == null ? "" : (areRowsDone ? KEYS : ROWS) + key.utf8();
        }

        /** Ignores a position that does not fit the table's prefix or key. */
        void continueAt(String position) {
            String prefix = table.keys().prefix();
            if (position.startsWith(KEYS + prefix)) {
                areRowsDone = true;
                nextKey = Bytes.of(position.substring(KEYS.length()));
            } else if (position.startsWith(ROWS + prefix)) {
                Bytes key = Bytes.of(position.substring(ROWS.length()));
                lastRow = table.keys().isValid(table.dialect(), key) ? key : null;
            }
        }

        /** Compares the next chunk, and returns its suspects. */
        public List<Bytes> next() throws SQLException {
            return areRowsDone ? nextKeys() : nextRows();
        }

        private List<Bytes> nextRows() throws SQLException {
            KeyedTable.Rows chunk = database.snapshot(
                    table.name(), session -> table.read(session, table.keysAfter(session, lastRow, primaryKey)));
            if (chunk.keys().isEmpty()) {
                areRowsDone = true;
                return List.of();
            }
            List<Bytes> suspects =
                    List.copyOf(mismatches(chunk.keys(), chunk.rows(), revision).keySet());
            lastRow = chunk.keys().get(chunk.keys().size() - 1);
            compared += chunk.keys().size();
            equal += chunk.keys().size() - suspects.size();
            return suspects;
        }

        private List<Bytes> nextKeys() throws SQLException {
            KeyRange rest = KeyRange.between(
                    requireNonNull(nextKey), Bytes.of(table.keys().prefix()).prefixEnd());
            RangeResult page = db.range(
                    Range.of(rest).withKeysOnly().limit(KeyedTable.KEYS_MAX).atRevision(revision));
            List<Bytes> keys = page.entries().stream().map(KeyValue::key).toList();
            Set<Bytes> existing = database.transaction(session -> table.existing(session, keys));
            nextKey = page.more() ? keys.get(keys.size() - 1).next() : null;
            compared += keys.size();
            return keys.stream().filter(key -> !existing.contains(key)).toList();
        }
    }

    /** Returns the keys whose rows differ from the store at a revision, each with the reason. */
    public Map<Bytes, String> mismatches(List<Bytes> keys, Map<Bytes, KeyedTable.Row> rows, long revision)
            throws SQLException {
        Map<Bytes, String> reasons = new LinkedHashMap<>();
        List<Pair> unrefined = new ArrayList<>();
        AtomicLong bytes = new AtomicLong();
        StoreCalls.forEach(db, keys, revision, (key, value) -> {
            KeyedTable.Row row = rows.get(key);
            if (row != null && value != null) {
                rule.difference(key, row, value).ifPresent(reason -> {
                    reasons.put(key, reason);
                    unrefined.add(new Pair(key, row, value));
                    bytes.addAndGet(value.length());
                });
                if (bytes.get() > UNREFINED_BYTES_MAX) {
                    refine(unrefined, reasons);
                    bytes.set(0);
                }
            } else if (row != null) {
                reasons.put(key, "the row has no key in the store");
            } else if (value != null) {
                reasons.put(
                        key,
                        table.keys().isValid(table.dialect(), key)
                                ? "the key has no row in the table"
                                : "the key does not match the primary key "
                                        + table.keys().names());
            }
        });
        refine(unrefined, reasons);
        return reasons;
    }

    /** Corrects the reasons of the pairs, and empties their list. */
    private void refine(List<Pair> pairs, Map<Bytes, String> reasons) throws SQLException {
        Rule refined = rule.refine(pairs);
        if (!refined.equals(rule)) {
            for (Pair pair : pairs) {
                refined.difference(pair.key(), pair.row(), pair.value())
                        .ifPresentOrElse(reason -> reasons.put(pair.key(), reason), () -> reasons.remove(pair.key()));
            }
        }
        pairs.clear();
    }
}
