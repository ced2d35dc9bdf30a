package io.ratiskv.server.transport;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The connections of which nobody knows yet who is at the other end. They may have a tenth of all, so that those who are known
 * always find a place, and one address {@link #OF_ADDRESS_MAX}. When that is full, the oldest one of the address that has most is closed for a new one from elsewhere:
 * whoever takes all places keeps nobody out but its own machine. Where all have as many, as when thousands of clients come back at
 * once, new ones are refused: else nobody would ever be through with logging in.
 *
 * <p>Thread: any.
 */
final class Strangers {
    private static final int PART = 10;

    /** For members that serve few connections. */
    private static final int LEAST = 16;

    /** Enough to keep a member busy with clients behind one address. Each costs a handshake, which it need not finish. */
    static final int OF_ADDRESS_MAX = 128;

    /** A client that is well logs in within this time. */
    static final Duration RECENT = Duration.ofSeconds(1);

    /** Who may have to make place. */
    interface Stranger {
        /** Of its machine; the same each time. */
        String address();

        void close();
    }

    private final int max;
    /** By address, the oldest first; no set is empty. */
    private final Map<String, Set<Stranger>> present = new HashMap<>();

    /** When those came that {@link #recent} has not yet found older; the oldest first. */
    private final Map<Stranger, Long> cameNanos = new LinkedHashMap<>();

    private final LongSupplier nanoTime;
    private int count;

    Strangers(int connectionsMax, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.max = Math.max(LEAST, connectionsMax / PART);
    }

    /** Whether there is a place for one more, which is taken then. */
    boolean enter(Stranger one) {
        Stranger last = null;
        synchronized (this) {
            int its = present.getOrDefault(one.address(), Set.of()).size();
            if (its == OF_ADDRESS_MAX) {
                return false;
            }
            if (count == max) {
                if (present.size() == count) { // All have one. Thousands may ask in a second then: no search for each.
                    return false;
                }
                Set<Stranger> most = present.values().stream()
                        .max(Comparator.comparingInt(Set::size))
                        .orElseThrow();
                if (its + 1 >= most.size()) {
                    return false;
                }
                last = most.iterator().next();
                leave(last);
            }
            present.computeIfAbsent(one.address(), address -> new LinkedHashSet<>())
                    .add(one);
            cameNanos.put(one, nanoTime.getAsLong());
            count++;
        }
        if (last != null) {
            last.close();
        }
        return true;
    }

    /** How many machines they are on. */
    synchronized int addresses() {
        return present.size();
    }

    /** How many of them came within {@link #RECENT}. */
    synchronized int recent() {
        long now = nanoTime.getAsLong();
        Iterator<Long> oldestFirst = cameNanos.values().iterator();
        while (oldestFirst.hasNext() && now - oldestFirst.next() >= RECENT.toNanos()) {
            oldestFirst.remove();
        }
        return cameNanos.size();
    }

    /** One is known now, or gone. */
    synchronized void leave(Stranger one) {
        Set<Stranger> same = present.get(one.address());
        if (same != null && same.remove(one)) {
            cameNanos.remove(one);
            count--;
            if (same.isEmpty()) {
                present.remove(one.address());
            }
        }
    }
}
