package io.ratiskv.server.read;

import io.ratiskv.protocol.PeekRequest;
import io.ratiskv.protocol.PeekResponse;
import io.ratiskv.protocol.QueueListRequest;
import io.ratiskv.protocol.QueueListResponse;
import io.ratiskv.protocol.QueueStatusRequest;
import io.ratiskv.protocol.QueueStatusResponse;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TakeResponse;
import io.ratiskv.protocol.TopicListRequest;
import io.ratiskv.protocol.TopicListResponse;
import io.ratiskv.server.access.Caller;

/**
 * Reads queues from the newest applied state.
 *
 * <p>Thread: any, but it may access the disk, so call it on the {@code read-*} pool.
 */
public interface QueueReader {
    /** Returns the messages that a consumer holds. */
    TakeResponse take(TakeRequest request);

    /** A page of the queues that the caller may see. */
    QueueListResponse list(QueueListRequest request, Caller caller);

    /** @throws ReadRefusedException {@code QUEUE_NOT_FOUND} */
    QueueStatusResponse status(QueueStatusRequest request);

    /** @throws ReadRefusedException {@code QUEUE_NOT_FOUND} */
    PeekResponse peek(PeekRequest request);

    /** A page of topics, with the bindings that the caller may see. */
    TopicListResponse topics(TopicListRequest request, Caller caller);
}
