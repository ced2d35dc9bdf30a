package io.ratiskv.server.watch;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.server.command.RangeMessages;
import io.ratiskv.server.mvcc.ChangeQuery;
import io.ratiskv.server.mvcc.KeyEvent;
import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.mvcc.KeySpans;
import io.ratiskv.server.mvcc.WaiterFilter;
import org.jspecify.annotations.Nullable;

/**
 * Specifies which events a watch receives, and which parts of them. Watches with equal selections share the same
 * encoded bytes.
 *
 * @param waiters null if every key of the range is selected
 */
record Selection(
        ByteString key,
        ByteString rangeEnd,
        boolean puts,
        boolean deletes,
        boolean previous,
        @Nullable WaiterFilter waiters) {
    static Selection of(WatchRequest request) {
        return new Selection(
                request.getKey(),
                request.getRangeEnd(),
                !request.getNoPut(),
                !request.getNoDelete(),
                request.getPrevKv(),
                request.hasWaiters() ? RangeMessages.filter(request.getWaiters()) : null);
    }

    boolean isSingle() {
        return rangeEnd.isEmpty();
    }

    KeyInterval interval() {
        return RangeMessages.interval(key, rangeEnd);
    }

    boolean intersects(KeySpans keys) {
        KeyInterval interval = interval();
        return keys.intersects(interval.from(), interval.to());
    }

    /** Whether it takes the event, whose key is known to be in its range. */
    boolean takes(KeyEvent event) {
        return event.deletes() ? deletes : puts;
    }

    ChangeQuery query(boolean newestOnly) {
        return new ChangeQuery(interval(), puts, deletes, previous || waiters != null, newestOnly);
    }
}
