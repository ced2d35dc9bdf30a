package io.ratiskv.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.transactions.testing.Recording;
import java.util.List;
import java.util.StringJoiner;

/** Records and replays every revision of a store, because followers watch from the revision that they have reached. */
final class RecordedHistory {
    private RecordedHistory() {}

    static void record(KvClient db, Recording recording) {
        List<KeyValue> before = List.of();
        long last = revision(db);
        for (long revision = 1; revision <= last; revision++) {
            List<KeyValue> after = db.range(Range.all().atRevision(revision)).entries();
            StringJoiner changes = new StringJoiner("\n");
            for (KeyValue entry : after) {
                if (entry.modRevision() == revision) {
                    changes.add("put " + Recording.encode(entry.key()) + " " + Recording.encode(entry.value()));
                }
            }
            for (KeyValue entry : before) {
                if (after.stream().noneMatch(kept -> kept.key().equals(entry.key()))) {
                    changes.add("delete " + Recording.encode(entry.key()));
                }
            }
            if (changes.length() > 0) {
                recording.add("revision", revision + "\n" + changes);
            }
            before = after;
        }
    }

    /** Repeats each change at its recorded revision, so the store must be new. */
    static void restore(KvClient db, Recording recording) {
        for (String entry : recording.get("revision")) {
            List<String> lines = entry.lines().toList();
            long revision = Long.parseLong(lines.get(0));
            while (revision(db) < revision - 1) {
                db.put("filler", "");
            }
            List<Op> changes =
                    lines.stream().skip(1).map(RecordedHistory::change).toList();
            assertThat(db.txn(Txn.of(List.of(), changes, List.of())).revision()).isEqualTo(revision);
        }
    }

    private static Op change(String line) {
        String[] words = line.split(" ", -1);
        Bytes key = Recording.decode(words[1]);
        // It identifies the tables of the recording's server. The replay creates others, which would count as restored.
        if (words[1].endsWith("/incarnations")) {
            return Put.of("filler", "");
        }
        return words[0].equals("put") ? Put.of(key, Recording.decode(words[2])) : Delete.key(key);
    }

    static long revision(KvClient db) {
        return db.range(Range.all().withCountOnly()).revision();
    }
}
