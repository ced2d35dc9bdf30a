package io.ratiskv.client.simulation;

import static io.ratiskv.client.simulation.SimulatedThread.MILLI;

import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.simulation.SimulatedMember.Pending;
import io.ratiskv.protocol.Event;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.WatchControlRequest;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.protocol.WatchResponse;
import io.ratiskv.protocol.WatchResponse.Kind;

/** One watch at a {@link SimulatedMember}, with its flow control and progress notifications. It sends no snapshots. */
final class SimulatedWatch {
    private static final int WINDOW_BYTES_MAX = 64 * 1024;
    private static final int FRAME_BYTES = 64 * 1024;
    private static final int PROGRESS_MILLIS_DEFAULT = 5_000;

    final Pending asked;
    private final WatchRequest request;
    private final SimulatedThread time;
    private final FakeStore store;
    private final long windowBytes;
    private final long progressNanos;
    private boolean created;
    private long appliedRevision;
    private long sentRevision;
    private long sentNanos;
    private long unconsumedBytes;
    /** The revision from which on a requested notification is due; 0 if none is requested. */
    private long progressRevision;

    SimulatedWatch(Pending asked, SimulatedThread time, FakeStore store) {
        this.asked = asked;
        this.request = asked.request.getWatch();
        this.time = time;
        this.store = store;
        int window = request.getWindowBytes();
        this.windowBytes = window == 0 ? WINDOW_BYTES_MAX : Math.min(window, WINDOW_BYTES_MAX);
        this.progressNanos = (request.getProgressMs() == 0 ? PROGRESS_MILLIS_DEFAULT : request.getProgressMs()) * MILLI;
    }

    void create() {
        created = true;
        sentRevision = request.getStartRevision() == 0 ? store.revision() : request.getStartRevision() - 1;
        send(frame(Kind.CREATED));
        applied(store.revision());
        notifyWhenIdle();
    }

    void applied(long revision) {
        appliedRevision = revision;
        advance();
    }

    void control(WatchControlRequest control) {
        if (control.getCancel()) {
            asked.answer(Response.newBuilder().setWatch(frame(Kind.CANCELED)));
            return;
        }
        unconsumedBytes = Math.max(0, unconsumedBytes - control.getConsumedBytes());
        if (control.getProgress()) {
            progressRevision = appliedRevision;
        }
        advance();
    }

    private void advance() {
        if (!created) {
            return;
        }
        while (sentRevision < appliedRevision && unconsumedBytes < windowBytes) {
            WatchResponse.Builder frame = frame(Kind.EVENTS);
            int bytes = 0;
            while (sentRevision < appliedRevision && bytes < FRAME_BYTES) {
                for (Event event : store.events(request.getKey(), request.getRangeEnd(), ++sentRevision)) {
                    frame.addEvents(
                            request.getPrevKv()
                                    ? event
                                    : event.toBuilder().clearPrevKv().build());
                    bytes += event.getSerializedSize();
                }
            }
            if (frame.getEventsCount() > 0) {
                send(frame.setRevision(sentRevision));
            }
        }
        if (progressRevision > 0 && sentRevision >= progressRevision) {
            progressRevision = 0;
            send(frame(Kind.PROGRESS));
        }
    }

    private void notifyWhenIdle() {
        time.outside(sentNanos + progressNanos - time.now(), () -> {
            if (asked.isOpen()) {
                if (time.now() - sentNanos >= progressNanos) {
                    send(frame(Kind.PROGRESS));
                }
                notifyWhenIdle();
            }
        });
    }

    private WatchResponse.Builder frame(Kind kind) {
        return WatchResponse.newBuilder().setKind(kind).setRevision(sentRevision);
    }

    private void send(WatchResponse.Builder frame) {
        sentNanos = time.now();
        unconsumedBytes += frame.build().getSerializedSize();
        asked.send(Response.newBuilder().setContinues(true).setWatch(frame));
    }
}
