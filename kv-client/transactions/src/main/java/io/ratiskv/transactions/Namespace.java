package io.ratiskv.transactions;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Kv;
import io.ratiskv.client.Range;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Separates one team's transactions and sagas from those of other teams. Each namespace has a key prefix and a queue prefix
 * that no other namespace's names begin with, so a role can be granted exactly one.
 *
 * @param name up to 32 lowercase letters, digits, dashes and underscores; empty for {@link #DEFAULT}
 */
public record Namespace(String name) {
    private static final Pattern NAME = Pattern.compile("[a-z0-9_-]{0,32}");
    private static final String NAMED_KEYS = "tx-";

    /** Bounds the reads of {@link #list}. */
    private static final int LISTED_MAX = 100;

    /** Has the keys {@code tx/…} and the queues {@code saga.…}. */
    public static final Namespace DEFAULT = new Namespace("");

    /** @throws InvalidArgumentException if the name is not valid */
    public Namespace {
        if (!NAME.matcher(name).matches()) {
            throw new InvalidArgumentException(
                    "namespace",
                    "must have up to 32 lowercase letters, digits, dashes or underscores, is '" + name + "'");
        }
    }

    /** The namespace with the keys {@code tx-NAME/…} and the queues {@code saga-NAME.…}. */
    public static Namespace of(String name) {
        return new Namespace(name);
    }

    /** The first 100 namespaces other than the default one that have keys. Needs {@code read} over the prefix {@code tx-}. */
    public static List<Namespace> list(Kv store) {
        List<Namespace> found = new ArrayList<>();
        Bytes from = Bytes.of(NAMED_KEYS);
        Bytes end = from.prefixEnd();
        for (int step = 0; step < LISTED_MAX; step++) {
            List<KeyValue> first = store.range(
                            Range.of(KeyRange.between(from, end)).withKeysOnly().limit(1))
                    .entries();
            if (first.isEmpty()) {
                break;
            }
            String key = first.get(0).keyText();
            String name = key.substring(NAMED_KEYS.length(), Math.max(NAMED_KEYS.length(), key.indexOf('/')));
            if (!name.isEmpty() && NAME.matcher(name).matches()) {
                found.add(of(name));
                from = Bytes.of(of(name).keyPrefix()).prefixEnd();
            } else {
                from = successor(first.get(0).key()); // An application's own key.
            }
        }
        return found;
    }

    private static Bytes successor(Bytes key) {
        return Bytes.of(Arrays.copyOf(key.toArray(), key.length() + 1));
    }

    public boolean isDefault() {
        return name.isEmpty();
    }

    /** The beginning of all keys of its transactions and sagas. */
    public String keyPrefix() {
        return isDefault() ? "tx/" : NAMED_KEYS + name + "/";
    }

    /** The beginning of the names of its sagas' queues. */
    public String queuePrefix() {
        return isDefault() ? "saga." : "saga-" + name + ".";
    }
}
