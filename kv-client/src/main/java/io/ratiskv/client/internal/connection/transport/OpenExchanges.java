package io.ratiskv.client.internal.connection.transport;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Maps request ids to the open exchanges of one connection. Ids increase and skip those whose array slot is occupied,
 * so finding or ending an exchange reads one slot, however many are open.
 *
 * <p>Thread: network.
 */
final class OpenExchanges {
    private static final int PLACES_FIRST = 64;

    /** Indexed by id modulo the length, which is a power of two. At most half of the slots are occupied. */
    private @Nullable Exchange[] places = new Exchange[PLACES_FIRST];

    private long[] ids = new long[PLACES_FIRST];
    private long lastId;
    private int size;

    /** @param lastId the last id that is reserved for another use */
    OpenExchanges(long lastId) {
        this.lastId = lastId;
    }

    int size() {
        return size;
    }

    /** Returns an id that is never returned again, whether or not it is used. */
    long nextId() {
        do {
            lastId++;
        } while (places[place(lastId)] != null);
        return lastId;
    }

    /** @param id the last {@link #nextId} */
    void add(long id, Exchange exchange) {
        places[place(id)] = exchange;
        ids[place(id)] = id;
        size++;
        if (size > places.length / 2) {
            grow();
        }
    }

    /** Returns the exchange; null if it has ended, was forgotten or never existed. */
    @Nullable
    Exchange get(long id) {
        return ids[place(id)] == id ? places[place(id)] : null;
    }

    @Nullable
    Exchange remove(long id) {
        Exchange exchange = get(id);
        if (exchange != null) {
            places[place(id)] = null;
            size--;
        }
        return exchange;
    }

    /** Removes the exchange, and returns whether it was open. */
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    boolean remove(Exchange exchange) {
        for (int i = 0; i < places.length; i++) {
            if (places[i] == exchange) {
                return remove(ids[i]) != null;
            }
        }
        return false;
    }

    /** Returns a modifiable copy. */
    List<Exchange> all() {
        List<Exchange> all = new ArrayList<>(size);
        for (Exchange exchange : places) {
            if (exchange != null) {
                all.add(exchange);
            }
        }
        return all;
    }

    /** Removes and returns all exchanges. */
    List<Exchange> removeAll() {
        List<Exchange> all = all();
        Arrays.fill(places, null);
        size = 0;
        return all;
    }

    private int place(long id) {
        return (int) id & (places.length - 1);
    }

    /** Ids that differ modulo the old length differ modulo twice that, too. */
    private void grow() {
        @Nullable Exchange[] old = places;
        long[] oldIds = ids;
        places = new Exchange[2 * old.length];
        ids = new long[2 * old.length];
        for (int i = 0; i < old.length; i++) {
            if (old[i] != null) {
                places[place(oldIds[i])] = old[i];
                ids[place(oldIds[i])] = oldIds[i];
            }
        }
    }
}
