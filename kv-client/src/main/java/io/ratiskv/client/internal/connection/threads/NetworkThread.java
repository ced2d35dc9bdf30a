package io.ratiskv.client.internal.connection.threads;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.ratiskv.client.internal.cluster.Scheduler;
import java.time.Duration;

/** The thread that runs a client's timers and sockets. Thread-safe. */
public interface NetworkThread extends Scheduler {
    EventLoop loop();

    /** Creates an unconnected socket that can be registered with the loop. */
    Channel newChannel();

    /** Waits for the thread to end after its loop was shut down. */
    void join(Duration timeout) throws InterruptedException;
}
