package io.ratiskv.jepsen.contract;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ratiskv.client.Admin;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Op;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Txn;
import io.ratiskv.jepsen.cluster.LocalCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** The fixture of each test: a running cluster, two clients, and a key prefix of its own. */
interface ContractFixture {
    LocalCluster cluster();

    /** The client of this test's program. */
    KvClient db();

    /** Returns a second, independent client. */
    KvClient other();

    /** For requests that need a cluster-wide verb. */
    default Admin operator() {
        return other().admin();
    }

    /** Returns the prefix of every key of this test, which ends with a slash. */
    String prefix();

    /** A client with other settings; the test closes it. */
    default KvClientBuilder client() {
        return KvClient.builder()
                .endpoints(List.of(cluster().endpoints().split(",")))
                .deadline(TIMEOUT)
                // A call to one member, such as for its status, fails with its connection.
                .connectTimeout(TIMEOUT);
    }

    default String key(String name) {
        return prefix() + name;
    }

    /** The store's revision now. */
    default long revision() {
        return db().range(Range.key(key("no such key"))).revision();
    }

    /**
     * Writes the keys {@code 0000, 0001, …} below the prefix with values of this size, and returns the last revision.
     */
    default long fill(int count, int valueBytes) {
        String value = "v".repeat(valueBytes);
        int perTxn = Math.min(128, Math.max(1, (512 << 10) / Math.max(1, valueBytes)));
        long revision = 0;
        for (int from = 0; from < count; from += perTxn) {
            List<Op> puts = new ArrayList<>();
            for (int i = from; i < Math.min(count, from + perTxn); i++) {
                puts.add(Put.of(numbered(i), value));
            }
            revision = db().txn(Txn.of(puts.toArray(new Op[0]))).revision();
        }
        return revision;
    }

    default String numbered(int i) {
        return key(String.format("%04d", i));
    }

    /** Names of the entries' keys, without the prefix. */
    default List<String> names(RangeResult found) {
        return names(found.entries());
    }

    default List<String> names(List<KeyValue> entries) {
        return entries.stream()
                .map(entry -> entry.keyText().substring(prefix().length()))
                .toList();
    }

    /** Asserts that the call fails promptly with this type and as not applied, and that the client remains usable. */
    default <E extends KvException> E refused(Class<E> type, ThrowingCallable call) {
        long begun = System.nanoTime();
        E failure = catchThrowableOfType(type, call);
        assertThat(failure).as("a refusal").isNotNull();
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(TIMEOUT);
        assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        // Outside this test's own keys, which it may count.
        db().put("refused/" + prefix(), failure.getClass().getSimpleName());
        assertThat(db().get("refused/" + prefix()).orElseThrow().valueText())
                .isEqualTo(failure.getClass().getSimpleName());
        return failure;
    }
}
