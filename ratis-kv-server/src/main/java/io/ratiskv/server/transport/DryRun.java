package io.ratiskv.server.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.WouldBeDenied;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Needs;
import io.ratiskv.server.access.Permissions;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the requests that would be denied if permissions were required. It is active while users exist but permissions
 * are not yet required, so that an operator can check the effect before cutting off any client. An entry expires after
 * ten minutes without a request, and all entries are cleared when the permissions change.
 *
 * <p>Thread-safe.
 */
final class DryRun {
    /** The maximum number of distinct denials; further ones are not counted. */
    private static final int KINDS_MAX = 1_000;

    private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long CLEANED_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Map<Kind, Seen> denials = new ConcurrentHashMap<>();
    private volatile Permissions counted = Permissions.UNUSED;
    private volatile long cleanedNanos;

    /** @param place the denied key up to its last slash, because grants usually cover such prefixes */
    private record Kind(String user, String verb, ByteString place) {}

    private static final class Seen {
        final LongAdder requests = new LongAdder();
        volatile long lastNanos;

        Seen(long nowNanos) {
            lastNanos = nowNanos;
        }

        void count(long nowNanos) {
            requests.increment();
            lastNanos = nowNanos;
        }

        boolean isOld(long nowNanos) {
            return nowNanos - lastNanos > KEPT_NANOS;
        }
    }

    static boolean isOn(Permissions now) {
        return now.areUsed() && !now.areRequired();
    }

    /** Counts a request that was served, if it needs more than the caller was granted. */
    void count(Permissions now, Caller caller, Needs needs, long nowNanos) {
        if (caller.isMember()) {
            return;
        }
        if (now != counted) {
            counted = now;
            denials.clear();
            cleanedNanos = nowNanos;
        }
        clean(nowNanos);
        Error denial = now.refusalIfRequired(now.idOf(caller), needs);
        if (denial != null) {
            Kind kind = new Kind(caller.name(), denial.getField(), place(denial.getKey()));
            if (denials.size() < KINDS_MAX || denials.containsKey(kind)) {
                denials.computeIfAbsent(kind, any -> new Seen(nowNanos)).count(nowNanos);
            }
        }
    }

    private void clean(long nowNanos) {
        if (nowNanos - cleanedNanos > CLEANED_EVERY_NANOS) {
            cleanedNanos = nowNanos;
            denials.values().removeIf(seen -> seen.isOld(nowNanos));
        }
    }

    private static ByteString place(ByteString key) {
        int end = key.size();
        while (end > 0 && key.byteAt(end - 1) != '/') {
            end--;
        }
        return end == 0 ? key : key.substring(0, end);
    }

    /** Describes a denial for an error message. */
    static String text(WouldBeDenied denial) {
        String user = denial.getUser().isEmpty() ? "clients without login" : "user " + denial.getUser();
        return denial.getRequests() + " requests of " + user + " would have been denied: "
                + denial.getVerb()
                + (denial.getKey().isEmpty() ? "" : " " + TextFormat.escapeBytes(denial.getKey()));
    }

    /** Returns the denials under these permissions, most frequent first. */
    List<WouldBeDenied> report(Permissions now, int limit, long nowNanos) {
        if (now != counted) {
            return List.of();
        }
        return denials.entrySet().stream()
                .filter(denial -> !denial.getValue().isOld(nowNanos))
                .map(denial -> WouldBeDenied.newBuilder()
                        .setUser(denial.getKey().user())
                        .setVerb(denial.getKey().verb())
                        .setKey(denial.getKey().place())
                        .setRequests(denial.getValue().requests.sum())
                        .build())
                .sorted(Comparator.comparingLong(WouldBeDenied::getRequests).reversed())
                .limit(limit)
                .toList();
    }
}
