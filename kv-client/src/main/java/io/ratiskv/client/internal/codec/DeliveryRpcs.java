package io.ratiskv.client.internal.codec;

import io.ratiskv.client.QueueChangeResult;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.internal.cluster.ConsumerRef;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.cluster.Taken;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TakeResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/** Declares the requests that obtain and settle the deliveries of messages. */
public final class DeliveryRpcs {
    /** How long a member holds a long poll that has no result. A member that does not respond by then is given up. */
    private static final Duration TAKE_WAIT = Duration.ofSeconds(5);

    private DeliveryRpcs() {}

    public static Rpc<TxnResult> settle(Settlement settlement) {
        Txn txn = Txn.of(settlement);
        // Log format 4 ignores the delay, and so makes the message a dead letter. It refuses this option, which has no
        // effect without comparisons.
        boolean postpones = settlement.kind() == Settlement.Kind.RELEASE
                && !settlement.time().isZero();
        return KeyRpcs.txn(postpones ? txn.withEtcdCompares() : txn);
    }

    /**
     * Registers a consumer, or removes it if its prefetch is 0. Like keep-alives, this ignores the limit on calls in
     * flight: consumers must register again when the application is busy, and unregister while the client closes.
     */
    public static Rpc<QueueChangeResult> changeConsumer(ConsumerRef consumer) {
        return Rpc.write(request -> request.setConsumer(QueueMessages.consumer(consumer)), QueueChangeResult.class)
                .unlimited();
    }

    /**
     * Long-polls for the deliveries that a consumer has gained and lost; the result is empty if nothing happens in
     * time. Any member can respond.
     *
     * @param afterToken the last token that the consumer received
     * @param tokens the deliveries that the consumer believes it holds
     */
    public static Rpc<Taken> take(long consumer, long afterToken, Collection<Long> tokens) {
        var take = TakeRequest.newBuilder()
                .setConsumer(consumer)
                .setAfterToken(afterToken)
                .addAllTokens(tokens);
        return poll(take, TAKE_WAIT, QueueMessages::taken);
    }

    /** Delivers up to one message for each token, without a consumer. */
    public static Rpc<QueueChangeResult> receive(String queue, List<Long> tokens, Duration timeout) {
        return Rpc.write(
                request -> request.setQueue(QueueMessages.receive(queue, tokens, timeout)), QueueChangeResult.class);
    }

    /** Reads the messages that were received with these tokens and are still held. */
    public static Rpc<Taken> received(String queue, List<Long> tokens) {
        return poll(TakeRequest.newBuilder().setQueue(queue).addAllTokens(tokens), Duration.ZERO, QueueMessages::taken);
    }

    /** Long-polls for the number of messages that can be received. */
    public static Rpc<Integer> awaitMessages(String queue, Duration wait) {
        return poll(TakeRequest.newBuilder().setQueue(queue), wait, TakeResponse::getDeliverable);
    }

    private static <T> Rpc<T> poll(TakeRequest.Builder take, Duration wait, Function<TakeResponse, T> read) {
        take.setWaitMs(wait.toMillis());
        return Rpc.query(request -> request.setTake(take), Response::hasTake, read.compose(Response::getTake))
                .longPoll(wait);
    }
}
