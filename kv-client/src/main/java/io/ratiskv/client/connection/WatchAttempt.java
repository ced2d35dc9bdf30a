package io.ratiskv.client.connection;

import io.ratiskv.client.KvException;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.WatchControlRequest;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.protocol.WatchResponse;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A watch at one member, over one connection, and the requests about it: consumed bytes, progress, cancelling. At
 * most one of these is open at a time, cancelling aside.
 *
 * <p>Thread: network, except where noted.
 */
final class WatchAttempt implements Exchange {
    /** Observes the attempt. Nothing is called after {@link #abandon}. */
    interface Observer {
        /** A frame, the first one and errors included only as described below. */
        void received(WatchAttempt attempt, WatchResponse frame);

        void refused(WatchAttempt attempt, Error error);

        /** The client itself finds it wrong. */
        void refused(WatchAttempt attempt, KvException reason);

        void lost(WatchAttempt attempt, String reason);
    }

    private final Connection connection;
    private final WatchRequest template;
    private final int openMillis;
    private final Observer observer;
    private final long askedNanos = System.nanoTime();
    private final AtomicLong consumed = new AtomicLong();
    private long requestId;
    private boolean created;
    private boolean over;
    private @Nullable Question asking;
    // There is something to send as soon as that is possible.
    private boolean moreToSend;
    private boolean progressWanted;
    private long receivedNanos = askedNanos;
    private long deliveredNanos = askedNanos;
    private long pingedNanos;
    private boolean pinged;

    WatchAttempt(Connection connection, WatchRequest template, int openMillis, Observer observer) {
        this.connection = connection;
        this.template = template;
        this.openMillis = openMillis;
        this.observer = observer;
    }

    void start() {
        connection.send(this);
    }

    Endpoint endpoint() {
        return connection.endpoint();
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
        return System.nanoTime() - receivedNanos;
    }

    /** Since the watch itself sent something, whatever else the member sends. */
    long idleNanos() {
        return System.nanoTime() - deliveredNanos;
    }

    /** How long the open request about the watch has waited for its answer; 0 if there is none. */
    long unansweredNanos() {
        return asking == null ? 0 : System.nanoTime() - asking.madeNanos;
    }

    boolean isPinged() {
        return pinged;
    }

    /** Asks for a progress mark. */
    void ping() {
        pinged = true;
        pingedNanos = System.nanoTime();
        requestProgress();
    }

    /** An answer is due, and has not come. */
    void overdue() {
        connection.overdue(created ? pingedNanos : askedNanos);
    }

    /** Nobody listens any more. */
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
            // Else the member may not know the watch yet: it is cancelled again when it does.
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

    private void noteArrival() {
        receivedNanos = System.nanoTime();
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

    /** A request about the watch. */
    private final class Question implements Exchange {
        private final WatchControlRequest message;
        private final long madeNanos = System.nanoTime();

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
                observer.lost(WatchAttempt.this, "the member does not know the watch any more");
            } else if (response.hasWatchControl()) {
                if (moreToSend) {
                    sendControl();
                }
            } else {
                // Refused for now: sent again with what is consumed next, or with the next request for progress.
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
