package io.ratiskv.server.mvcc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Selects the holders and waiters of a lock or election that use etcd's recipe, as {@code WaiterSelector} in {@code
 * kv.proto} specifies. Immutable.
 *
 * @param prefix {@code NAME/}, with one character for each byte
 * @param election whether the name is that of an election
 * @param anonymous whether the keys, values and leases of the waiters are withheld
 */
public record WaiterFilter(String prefix, boolean election, boolean anonymous) {
    /** Replaces the lease of a key if that lease has ended. */
    private static final long ENDED_LEASE = -1;

    /** The number of decimal digits of the greatest lease. */
    private static final int ID_DIGITS_MAX = 19;

    /** The Java client pads the lease with zeros. */
    private static final int JAVA_ID_DIGITS = 16;

    /** A lease that the store has numbered is at least 2^32. */
    private static final Pattern GIVEN_LEASE = Pattern.compile("[1-9a-f][0-9a-f]{8,15}");

    /** Returns whether the key can be a waiter of any name while it is attached to this lease. */
    public static boolean maySelect(byte[] key, long lease) {
        int start = lease == 0 ? 0 : idStart(key);
        if (start == 0) {
            return false;
        }
        String id = text(key, start, key.length);
        return isLease(id, lease) || GIVEN_LEASE.matcher(id).matches();
    }

    /** Returns whether the key can be that of a lock's holder, in etcd's recipe or in one of the Java client. */
    public static boolean isOfLock(byte[] key, long lease) {
        int start = lease == 0 ? 0 : idStart(key);
        return start != 0 && (key.length - start == JAVA_ID_DIGITS || maySelect(key, lease));
    }

    /** Returns the {@link #prefix} of a key for which {@link #maySelect} holds. */
    public static String prefixOf(byte[] key) {
        return text(key, 0, idStart(key));
    }

    /** Returns 0 unless the key ends with a slash and the digits of a lease. */
    private static int idStart(byte[] key) {
        int start = key.length;
        while (start > 0 && key.length - start < ID_DIGITS_MAX && Character.digit(key[start - 1], 16) >= 0) {
            start--;
        }
        return start > 0 && key[start - 1] == '/' ? start : 0;
    }

    /** Go's client and the gateway write the lease in hexadecimal, and the client for Node.js in decimal. */
    private static boolean isLease(String id, long lease) {
        return id.equals(Long.toHexString(lease)) || id.equals(Long.toString(lease));
    }

    private static String text(byte[] key, int from, int to) {
        return new String(key, from, to - from, ISO_8859_1);
    }

    /** Returns the state as the caller may see it, or null if it is not selected. */
    public @Nullable KeyVersion select(KeyVersion state, LongFunction<LeaseKind> leases) {
        if (isJavaCandidate(state.key())) {
            return state;
        }
        if (!hasWaiterName(state)) {
            return null;
        }
        return switch (leases.apply(state.lease())) {
            case DETACHED -> anonymous ? withheld(state, 0) : state;
            case ORDINARY -> null;
            case ENDED -> withheld(state, ENDED_LEASE);
        };
    }

    /**
     * Returns the event as the caller may see it, or null if it is not selected. A key that stops being a waiter is
     * reported as deleted, whatever the kind of its lease, because an older member may have sent it.
     *
     * @param event including the previous state
     */
    public @Nullable KeyEvent select(KeyEvent event, LongFunction<LeaseKind> leases) {
        if (isJavaCandidate(event.key())) {
            return event;
        }
        KeyVersion state = event.deletes() ? null : select(event.state(), leases);
        if (state != null) {
            return new KeyEvent(state, event.number(), null);
        }
        KeyVersion before = event.previous();
        if (before == null || !hasWaiterName(before) || event.state().lease() == before.lease()) {
            return null;
        }
        KeyVersion tombstone =
                new KeyVersion(shownKey(before), 0, event.revision(), 0, 0, null, event.number(), RowCodec.NOTHING, 0);
        return new KeyEvent(tombstone, event.number(), null);
    }

    private boolean isJavaCandidate(byte[] key) {
        int at = prefix.length();
        return election && key.length >= at + 2 && key[at] == 'c' && key[at + 1] == '/' && hasPrefix(key);
    }

    private boolean hasWaiterName(KeyVersion state) {
        byte[] key = state.key();
        if (state.lease() == 0 || idStart(key) != prefix.length() || !hasPrefix(key)) {
            return false;
        }
        String id = text(key, prefix.length(), key.length);
        // A leader that resumes in a new session and proclaims a value moves its key to that session's lease.
        return isLease(id, state.lease())
                || (election && state.version() > 1 && GIVEN_LEASE.matcher(id).matches());
    }

    private boolean hasPrefix(byte[] key) {
        return Arrays.equals(key, 0, prefix.length(), prefix.getBytes(ISO_8859_1), 0, prefix.length());
    }

    private KeyVersion withheld(KeyVersion state, long lease) {
        return new KeyVersion(
                shownKey(state),
                state.createRevision(),
                state.modRevision(),
                state.version(),
                lease,
                null,
                state.event(),
                RowCodec.NOTHING,
                0);
    }

    private byte[] shownKey(KeyVersion state) {
        return anonymous ? (prefix + "#" + state.createRevision()).getBytes(ISO_8859_1) : state.key();
    }
}
