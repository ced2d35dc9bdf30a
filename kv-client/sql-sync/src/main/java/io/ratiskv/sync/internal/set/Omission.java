package io.ratiskv.sync.internal.set;

import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.state.StoredRemedy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A selected table of the source, or some of its columns, that a {@link Marker} does not vouch for. It concerns only the
 * followers that use them.
 *
 * @param columns empty for the whole table
 * @param reason a sentence that names the table, with the remedy unless the omission is {@link Cause#PENDING}
 */
public record Omission(String table, List<String> columns, Cause cause, String reason, Remedy remedy) {
    /** A marker is one value in the store, and can have an omission for each table. */
    private static final int REASON_CHARACTERS_MAX = 700;

    /** What ends an omission. */
    public enum Cause {
        /** The capture ends it by itself, as after a load or a lock. */
        PENDING,
        /** An operator must change the table or the capture. */
        BLOCKED,
        /** The source has dropped or renamed it. It returns, as in a restore, or an operator accepts the loss. */
        GONE
    }

    public Omission {
        reason = reason.codePointCount(0, reason.length()) > REASON_CHARACTERS_MAX
                ? reason.substring(0, reason.offsetByCodePoints(0, REASON_CHARACTERS_MAX - 3)) + "..."
                : reason;
    }

    public static Omission pending(String table, String state) {
        return new Omission(table, List.of(), Cause.PENDING, "table " + table + " " + state, Remedy.NONE);
    }

    public static Omission blocked(String table, String reason) {
        return new Omission(table, List.of(), Cause.BLOCKED, reason, Remedy.NONE);
    }

    public static Omission gone(String set, String table) {
        return new Omission(
                table,
                List.of(),
                Cause.GONE,
                "the captured table " + table + " no longer exists, or the user cannot see it. If a restore is in"
                        + " progress, its followers continue after it. Otherwise drop or rename it in their targets too, or"
                        + " run 'kvctl sync resume FILE " + set
                        + " --send', which deletes its keys, and freezes it in the copies of that file",
                Remedy.SEND);
    }

    public boolean needsOperator() {
        return cause != Cause.PENDING;
    }

    public boolean isTableGone() {
        return cause == Cause.GONE && columns.isEmpty();
    }

    /** Tables that are gone can collect for years, so each takes only its name. */
    Object encode() {
        return isTableGone()
                ? table
                : new TreeMap<>(Map.of(
                        "table",
                        table,
                        "columns",
                        columns,
                        "cause",
                        cause.name(),
                        "reason",
                        reason,
                        "remedy",
                        remedy.name()));
    }

    static Omission decode(String set, Object json) {
        if (json instanceof String table) {
            return gone(set, table);
        }
        Map<String, Object> fields = Json.object(json);
        return new Omission(
                Json.string(fields.get("table")),
                Json.array(fields.get("columns")).stream().map(Json::string).toList(),
                Cause.valueOf(Json.string(fields.get("cause"))),
                Json.string(fields.get("reason")),
                StoredRemedy.decode(fields.get("remedy")));
    }
}
