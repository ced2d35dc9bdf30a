package io.ratiskv.client.link;

import io.ratiskv.client.Compare;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.History;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.Op;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements {@link Target} with a client. */
final class ClientTarget implements Target {
    private final KvClient db;
    private final String key;
    private @Nullable ClusterIdentity identity;

    ClientTarget(KvClient db, String key) {
        this.db = db;
        this.key = key;
    }

    @Override
    public ClusterIdentity identity() {
        identity = ClusterIdentity.of(db.admin().clusterId(), db, identity);
        return identity;
    }

    @Override
    public boolean isPaused() {
        return db.admin().history().acceptance() == History.Acceptance.PAUSED;
    }

    @Override
    public Optional<Stored> read() {
        return db.withConsistency(Consistency.LINEARIZABLE)
                .get(key)
                .map(found -> new Stored(found.valueText(), found.modRevision()));
    }

    @Override
    public List<String> values(String prefix) {
        try (Stream<KeyValue> entries =
                db.withConsistency(Consistency.LINEARIZABLE).scan(Range.prefix(prefix))) {
            return entries.map(KeyValue::valueText).toList();
        }
    }

    @Override
    public OptionalLong commit(long revision, String text, List<Message> messages, Map<String, String> further) {
        try {
            TxnResult result = db.txn(Txn.when(Compare.modRevision(key).equalTo(revision))
                    .then(Put.of(key, text))
                    .then(further.entrySet().stream()
                            .map(write -> Put.of(write.getKey(), write.getValue()))
                            .toArray(Op[]::new))
                    .then(messages.toArray(Op[]::new)));
            return result.succeeded() ? OptionalLong.of(result.revision()) : OptionalLong.empty();
        } catch (OutcomeUnknownException unknown) {
            // The key reveals the outcome. If this commit is applied late, the next comparison fails.
            db.abandon(unknown.id());
            throw unknown;
        }
    }
}
