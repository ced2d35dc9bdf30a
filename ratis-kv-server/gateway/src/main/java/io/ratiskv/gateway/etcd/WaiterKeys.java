package io.ratiskv.gateway.etcd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Op;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.client.WaiterSelector;
import io.ratiskv.gateway.call.Call;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The keys of one waiter of a lock or election, which are created and deleted together.
 *
 * <p>Java clients wait for etcd's key {@code NAME/LEASE} only if a gateway has granted the lease. A waiter on another
 * lease therefore has the keys of a Java candidate, lock holder and writer instead, for which all clients wait.
 *
 * @param all the key that the caller receives, and then any further ones
 */
public record WaiterKeys(List<Bytes> all) {
    private static final Pattern JAVA_CANDIDATE = Pattern.compile("(.*)/c/([0-7][0-9a-f]{15})", Pattern.DOTALL);

    public static WaiterKeys ofEtcd(ByteString name, long lease) {
        return new WaiterKeys(List.of(key(name, "/" + Long.toHexString(lease))));
    }

    public static WaiterKeys ofJava(ByteString name, long lease) {
        String id = String.format(Locale.ROOT, "%016x", lease);
        return new WaiterKeys(Stream.of("/c/", "/q/", "/rw/w/")
                .map(kind -> key(name, kind + id))
                .toList());
    }

    /** Returns the keys of the waiter whose caller has received this key. */
    static WaiterKeys of(ByteString received) {
        Matcher java = JAVA_CANDIDATE.matcher(received.toString(ISO_8859_1));
        return java.matches()
                ? ofJava(received.substring(0, java.end(1)), Long.parseLong(java.group(2), 16))
                : new WaiterKeys(List.of(Keys.key(received)));
    }

    private static Bytes key(ByteString name, String suffix) {
        return Keys.bytes(name.concat(ByteString.copyFromUtf8(suffix)));
    }

    /** Returns whether Java clients wait for etcd's key of this name that the revision created, if it still exists. */
    static CompletableFuture<Boolean> isSeenByJava(ByteString name, long createRevision, Call call) {
        if (name.isEmpty() || !name.isValidUtf8()) {
            return CompletableFuture.completedFuture(true); // No Java client can have that name.
        }
        Range own = Range.ofWaiters(new WaiterSelector(name.toStringUtf8(), false))
                .createdBetween(createRevision, createRevision)
                .withKeysOnly();
        return call.resume(call.db().range(own))
                .thenApply(
                        found -> found.entries().stream().anyMatch(entry -> entry.createRevision() == createRevision));
    }

    Bytes first() {
        return all.get(0);
    }

    List<Op> deletes() {
        return all.stream().<Op>map(Delete::key).toList();
    }

    /** Returns a transaction that deletes the keys if this revision created them. */
    public Txn deleteIfCreatedAt(long revision) {
        return deleteIf(Compare.createRevision(KeyRange.key(first())).equalTo(revision));
    }

    Txn deleteIf(Compare condition) {
        return Txn.of(List.of(condition), deletes(), List.of());
    }
}
