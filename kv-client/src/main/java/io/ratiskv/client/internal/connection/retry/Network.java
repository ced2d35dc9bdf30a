package io.ratiskv.client.internal.connection.retry;

import io.netty.channel.EventLoop;
import io.ratiskv.client.internal.connection.routing.Members;
import io.ratiskv.client.internal.connection.threads.NetworkThread;

/**
 * The shared state of a client that every call needs. Thread: network, except for the thread and the throttles.
 *
 * @param answerBytesMax the maximum size of a response that spans several frames
 */
public record Network(
        NetworkThread thread,
        Members members,
        RetryPolicy policy,
        RetryBudget retries,
        Throttles throttles,
        long answerBytesMax,
        LiveCalls calls) {
    public Network(
            NetworkThread thread, Members members, RetryPolicy policy, Throttles throttles, long answerBytesMax) {
        this(thread, members, policy, new RetryBudget(), throttles, answerBytesMax, new LiveCalls(thread));
    }

    public EventLoop loop() {
        return thread.loop();
    }

    public long nanoTime() {
        return thread.nanoTime();
    }
}
