package io.ratiskv.server.transport;

import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.watch.WatchReply;

/**
 * Streams the responses of a watch as frames. Until the watch is created, it counts as a request in flight; afterwards
 * it counts as an open watch instead.
 *
 * <p>Any thread may call it, one at a time.
 */
final class StreamedWatch implements WatchReply {
    private final Connection connection;
    private final long requestId;
    private final WatchRequest request;
    private boolean created;

    StreamedWatch(Connection connection, Request watch) {
        this.connection = connection;
        this.requestId = watch.getRequestId();
        this.request = watch.getWatch();
    }

    @Override
    public void created() {
        created = true;
        connection.watchOpened(requestId, request);
        connection.requests().answering();
        connection.requests().answered();
    }

    @Override
    public void send(byte[] answer) {
        connection.writer().queue(requestId, answer, true);
    }

    @Override
    public void ended(byte[] answer) {
        if (created) {
            connection.reply(requestId, answer);
            connection.watchEnded(requestId);
        } else {
            connection.requests().answering();
            connection.reply(requestId, answer);
            connection.requests().answered();
        }
    }

    @Override
    public void refused(Refusal refusal) {
        byte[] answer = Errors.encoded(Errors.directingElsewhere(refusal));
        ended(answer);
        connection.audit().answered(connection::actor, Request.BodyCase.WATCH, null, answer);
    }
}
