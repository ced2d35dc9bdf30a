package io.ratiskv.client.internal.connection.watch;

import io.ratiskv.client.KvException;
import io.ratiskv.client.internal.cluster.Scheduler;
import io.ratiskv.client.internal.connection.transport.Connection;
import io.ratiskv.client.internal.connection.transport.Endpoint;
import io.ratiskv.client.internal.connection.transport.Exchange;
import io.ratiskv.client.internal.connection.transport.Outgoing;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.WatchControlRequest;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.protocol.WatchResponse;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The stream of a watch from one member over one connection, with its control requests: consumed bytes, progress and
 * cancellation. Apart from cancellation, at most one control request is in flight.
 *
 * <p>Thread: network, except where noted.
 */
final class WatchAttempt implements Exchange {
    /** Observes the attempt. Nothing is called after {@link #abandon}. */
    interface Observer {
        /** A frame, the first one and errors included only as described below. */
        void received(WatchAttempt attempt, WatchResponse frame);

        void refused(WatchAttempt attempt, Error error);

        /** Called when the client itself rejects the request. */
        void refused(WatchAttempt attempt, KvException reason);

        void lost(WatchAttempt attempt, String reason);
    }

    private final Connection connection;
    private final WatchRequest template;
    private final int openMillis;
    private final Observer observer;
    private final Scheduler scheduler;
    private final long askedNanos;
    private final AtomicLong consumed = new AtomicLong();
    private long requestId;
    private boolean created;
    private boolean over;
    private @Nullable Question asking;
    // Whether another control request must follow the current one.
    private boolean moreToSend;
    private boolean progressWanted;
    private long receivedNanos;
    private long deliveredNanos;
    private long pingedNanos;
    private boolean pinged;

    WatchAttempt(Connection connection, WatchRequest template, int openMillis, Observer observer) {
        this.connection = connection;
        this.template = template;
        this.openMillis = openMillis;
        this.observer = observer;
        this.scheduler = connection.scheduler();
        this.askedNanos = scheduler.nanoTime();
        this.receivedNanos = askedNanos;
        this.deliveredNanos = askedNanos;
    }

    void start() {
        connection.send(this);
    }

    Connection connection() {
        return connection;
    }

    Endpoint endpoint() {
        return connection.endpoint();
    }

    /** Returns whether it starts at the newest revision of the cluster. */
    boolean startsNow() {
        return template.getStartRevision() == 0;
    }

    boolean isCreated() {
        return created;
    }

    /** Any thread. Returns how much was consumed and not yet reported. */
    long consumed(long bytes) {
        return consumed.addAndGet(bytes);
    }

    /** Reports what was consumed. */
    void returnCredit() {
        if (consumed.get() > 0) {
            sendControl();
        }
    }

    void requestProgress() {
        progressWanted = true;
        sendControl();
    }

    long silentNanos() {
        return scheduler.nanoTime() - receivedNanos;
    }

    /** Returns the time since the last frame of this watch, regardless of other traffic from the member. */
    long idleNanos() {
        return scheduler.nanoTime() - deliveredNanos;
    }

    /** Returns how long the control request in flight has waited for its response; 0 if there is none. */
    long unansweredNanos() {
        return asking == null ? 0 : scheduler.nanoTime() - asking.madeNanos;
    }

    boolean isPinged() {
        return pinged;
    }

    /** Asks for a progress mark. */
    void ping() {
        pinged = true;
        pingedNanos = scheduler.nanoTime();
        requestProgress();
    }

    /** Reports that a response is overdue. */
    void overdue() {
        connection.overdue(created ? pingedNanos : askedNanos);
    }

    /** Stops the attempt; its observer is not called again. */
    void abandon() {
        if (over) {
            return;
        }
        over = true;
        if (asking != null) {
            connection.forget(asking);
        }
        if (requestId == 0) {
            connection.forget(this);
        } else {
            cancel();
            if (created) {
                connection.forget(this);
            }
            // Otherwise the member may not know the watch yet, and it is cancelled again when it does.
        }
    }

    @Override
    public Outgoing request(long newRequestId) {
        requestId = newRequestId;
        Request request = Request.newBuilder().setWatch(template).build();
        return new Outgoing(newRequestId, openMillis, null, request);
    }

    @Override
    public boolean isStream() {
        return true;
    }

    @Override
    public void response(Response response) {
        boolean isCreated = response.getWatch().getKind() == WatchResponse.Kind.CREATED;
        if (over) {
            if (isCreated && response.getContinues()) {
                cancel();
                connection.forget(this);
            }
            return;
        }
        noteArrival();
        deliveredNanos = receivedNanos;
        if (response.hasError()) {
            over = true;
            observer.refused(this, response.getError());
        } else if (!response.hasWatch() || !response.getContinues()) {
            over = true;
            observer.lost(this, "the member ended the watch");
        } else {
            created |= isCreated;
            observer.received(this, response.getWatch());
            if (isCreated && moreToSend) {
                sendControl();
            }
        }
    }

    @Override
    public void refused(KvException reason) {
        if (!over) {
            over = true;
            observer.refused(this, reason);
        }
    }

    @Override
    public void lost(String reason, boolean sent) {
        if (!over) {
            over = true;
            observer.lost(this, reason);
        }
    }

    @Override
    public void bypassed() {
        if (!over) {
            abandon();
            observer.lost(this, "the member cannot serve");
        }
    }

    private void noteArrival() {
        receivedNanos = scheduler.nanoTime();
        pinged = false;
    }

    private void sendControl() {
        if (over || !created || asking != null) {
            moreToSend = true;
            return;
        }
        moreToSend = false;
        long bytes = Math.min(consumed.get(), Integer.MAX_VALUE);
        boolean progress = progressWanted;
        progressWanted = false;
        consumed.addAndGet(-bytes);
        asking = new Question(bytes, progress);
        connection.send(asking);
    }

    private void cancel() {
        connection.send(new Question(requestId));
    }

    /** A control request for the watch. */
    private final class Question implements Exchange {
        private final WatchControlRequest message;
        private final long madeNanos = scheduler.nanoTime();

        Question(long bytes, boolean progress) {
            message = WatchControlRequest.newBuilder()
                    .setWatch(requestId)
                    .setConsumedBytes((int) bytes)
                    .setProgress(progress)
                    .build();
        }

        Question(long watch) {
            message = WatchControlRequest.newBuilder()
                    .setWatch(watch)
                    .setCancel(true)
                    .build();
        }

        @Override
        public Outgoing request(long questionId) {
            return Outgoing.of(
                    questionId, Request.newBuilder().setWatchControl(message).build());
        }

        @Override
        public boolean isUrgent() {
            return true;
        }

        @Override
        public void response(Response response) {
            if (message.getCancel() || over) {
                return;
            }
            asking = null;
            noteArrival();
            if (response.hasWatchControl() && !response.getWatchControl().getFound()) {
                over = true;
                connection.forget(WatchAttempt.this);
                observer.lost(WatchAttempt.this, "the member no longer knows the watch");
            } else if (response.hasWatchControl()) {
                if (moreToSend) {
                    sendControl();
                }
            } else {
                // Rejected temporarily. The bytes are reported with the next credit or progress request.
                consumed.addAndGet(message.getConsumedBytes());
                progressWanted |= message.getProgress();
            }
        }

        @Override
        public void refused(KvException reason) {
            lost(reason.toString(), false);
        }

        @Override
        public void lost(String reason, boolean sent) {
            // The watch itself ends with that error, too.
            asking = null;
        }
    }
}
