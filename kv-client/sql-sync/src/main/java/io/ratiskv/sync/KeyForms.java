package io.ratiskv.sync;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.sql.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells which keys under its prefix a capture can have written. The <em>form</em> of a primary key is the kinds of its
 * columns, and the store keeps each form that the capture has seen. A key of no such form belongs to somebody else, such
 * as a capture with a longer prefix. Thread-safe.
 */
final class KeyForms {
    private final KvClient db;
    private final String job;
    private final String prefix;
    private volatile List<List<Kind>> forms = List.of();

    /** A key of no known form; empty if none was found. */
    private volatile Bytes foreign = Bytes.EMPTY;

    KeyForms(KvClient db, String job, String prefix) {
        this.db = db;
        this.job = job;
        this.prefix = prefix;
    }

    /** Call this before the capture writes a key of this form. */
    void include(RowKeys keys) {
        String root = Names.keyFormsPrefix(job);
        List<List<Kind>> known = new ArrayList<>();
        db.range(Range.prefix(root).withKeysOnly())
                .entries()
                .forEach(entry -> known.add(
                        Stream.of(entry.key().utf8().substring(root.length()).split(",", -1))
                                .map(Kind::valueOf)
                                .toList()));
        if (!known.contains(keys.form())) {
            String name = keys.form().stream().map(Kind::name).collect(Collectors.joining(","));
            Store.commit(db, Txn.of(Put.of(root + name, "")));
            known.add(keys.form());
        }
        forms = List.copyOf(known);
        Bytes noted = foreign;
        if (noted.length() > 0 && (isOwn(noted) || db.get(noted).isEmpty())) {
            foreign = Bytes.EMPTY;
        }
    }

    /** Returns the keys that the capture may write or delete, and notes the others. */
    List<Bytes> own(List<Bytes> keys) {
        List<Bytes> own = new ArrayList<>();
        for (Bytes key : keys) {
            if (isOwn(key)) {
                own.add(key);
            } else {
                foreign = key;
            }
        }
        return own;
    }

    private boolean isOwn(Bytes key) {
        return forms.stream().anyMatch(form -> RowKeys.hasForm(prefix, form, key));
    }

    List<String> notes() {
        Bytes noted = foreign;
        return noted.length() == 0
                ? List.of()
                : List.of("keys such as " + FieldNotes.shortened(noted.utf8()) + " fit no primary key that the capture"
                        + " has seen, so it leaves them; if they are obsolete, delete them with 'kvctl del'");
    }
}
