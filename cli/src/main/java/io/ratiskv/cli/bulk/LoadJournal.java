package io.ratiskv.cli.bulk;

import io.ratiskv.cli.text.JsonReader;
import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * How far a load has come, kept in the cluster next to the data: {@code _kvctl/load/ID} has what is loaded,
 * {@code _kvctl/load/ID/lane/N} how many rows of a lane are in. A lane's mark moves in the same transaction as its
 * rows, and only from where it was: so no row is written twice, whoever repeats what.
 *
 * <p>A user without access to these keys loads without a journal. A repeated batch or load then writes its rows again.
 */
final class LoadJournal {
    /** Keys of kvctl's own; {@code dump} leaves them out. */
    static final String OWN_PREFIX = "_kvctl/";

    /** State of the load when it begins or goes on. */
    record Start(int lanes) {}

    private final KvClient db;
    private final LoadPlan plan;
    private final Bytes header;

    /** Set before the lanes' threads start. */
    private boolean isKept = true;

    LoadJournal(KvClient db, LoadPlan plan) {
        this.db = db;
        this.plan = plan;
        this.header = Bytes.of(OWN_PREFIX + "load/" + plan.id());
    }

    /**
     * Begins the load, or finds where it was left. A mark without a header is of a run that went on while another one
     * of the same load ended: it proves nothing about what is in.
     *
     * @throws LoadException if the id belongs to another source
     */
    Start begin() {
        Txn begin = Txn.when(Compare.absent(header))
                .then(Put.of(header, headerValue(plan.lanes())), Delete.prefix(lanes()))
                .otherwise(Range.key(header));
        TxnResult result;
        try {
            result = db.txn(begin);
        } catch (PermissionDeniedException denied) {
            isKept = false;
            return new Start(plan.lanes());
        }
        if (result.succeeded()) {
            return new Start(plan.lanes());
        }
        KeyValue found = result.get(0).orElseThrow(() -> unreadable("it vanished while it was read"));
        Map<String, JsonValue> fields = fields(found.value());
        if (number(fields, "rows").isPresent()) {
            // Released builds remembered that a load was done.
            db.txn(Txn.when(Compare.value(KeyRange.key(header)).is(Compare.Relation.EQUAL, found.value()))
                    .then(Delete.key(header)));
            return begin();
        }
        return read(fields, found.value());
    }

    /** Whether the progress is recorded; known after {@link #begin}. */
    boolean isKept() {
        return isKept;
    }

    /** Rows of the lane that are in. */
    long applied(int lane) {
        if (!isKept) {
            return 0;
        }
        return db.get(laneKey(lane)).map(mark -> count(mark.value())).orElse(0L);
    }

    /** The transaction that writes {@code rows} of a lane, if {@code before} rows of it are in. */
    Txn batch(int lane, long before, long after, Map<Bytes, Bytes> rows) {
        Bytes mark = laneKey(lane);
        Txn txn = Txn.when(before == 0 ? Compare.absent(mark) : stands(mark, before))
                .then(Put.of(mark, Bytes.of(Long.toString(after))))
                .otherwise(Range.key(mark));
        Put[] puts = rows.entrySet().stream()
                .map(row -> Put.of(row.getKey(), row.getValue()))
                .toArray(Put[]::new);
        return isKept ? txn.then(puts) : Txn.of(puts);
    }

    /** Where the lane stood when {@link #batch} found that it had moved. */
    static long found(TxnResult refused) {
        return refused.get(0).map(mark -> count(mark.value())).orElse(0L);
    }

    /** The load is done. */
    void end() {
        if (!isKept) {
            return;
        }
        try {
            forget();
        } catch (OutcomeUnknownException lost) {
            db.abandon(lost.id());
            if (db.get(header).isPresent()) {
                forget();
            }
        }
    }

    /** Forgets the load; the rows stay. */
    void forget() {
        db.txn(Txn.of(Delete.key(header), Delete.prefix(lanes())));
    }

    private Bytes laneKey(int lane) {
        return Bytes.of(lanes() + lane);
    }

    private String lanes() {
        return OWN_PREFIX + "load/" + plan.id() + "/lane/";
    }

    private static Compare stands(Bytes mark, long before) {
        return Compare.value(KeyRange.key(mark)).is(Compare.Relation.EQUAL, Bytes.of(Long.toString(before)));
    }

    private Bytes headerValue(int lanes) {
        Map<String, JsonValue> fields = new LinkedHashMap<>();
        fields.put("source", new JsonValue.Text(plan.source()));
        fields.put("lanes", new JsonValue.Numeral(Integer.toString(lanes)));
        return Bytes.of(new JsonValue.Document(fields).compact());
    }

    private Map<String, JsonValue> fields(Bytes value) {
        try {
            return ((JsonValue.Document) JsonReader.parse(value.utf8())).fields();
        } catch (IOException | ClassCastException malformed) {
            throw unreadable(value.toString());
        }
    }

    private Start read(Map<String, JsonValue> fields, Bytes value) {
        if (!new JsonValue.Text(plan.source()).equals(fields.get("source"))) {
            throw new LoadException("load '" + plan.id() + "' was begun with another file or other options;"
                    + " choose another --load-id, or forget it with --forget");
        }
        long lanes = number(fields, "lanes").orElseThrow(() -> unreadable(value.toString()));
        return new Start((int) lanes);
    }

    private static Optional<Long> number(Map<String, JsonValue> fields, String name) {
        return fields.get(name) instanceof JsonValue.Numeral number
                ? Optional.of(Long.parseLong(number.digits()))
                : Optional.empty();
    }

    private static long count(Bytes mark) {
        try {
            return Long.parseLong(mark.utf8());
        } catch (NumberFormatException overwritten) {
            throw new LoadException("a mark of the load was overwritten by somebody: " + mark);
        }
    }

    private LoadException unreadable(String what) {
        return new LoadException("the mark of load '" + plan.id() + "' at key " + header + " is unreadable: " + what);
    }
}
