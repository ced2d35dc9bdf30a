package io.ratiskv.server.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Sends responses to watches, and knows which watches can accept one now. Each response counts against its watch's
 * window, and is flushed with the others of its connection at the end of the round. Nothing is buffered here: a caller
 * that may not send now must send later itself.
 *
 * <p>Thread: {@code watch}.
 */
final class WatchSender {
    private final LongSupplier nanoTime;
    private final Consumer<Runnable> later;
    private final Consumer<WatchConnection> writable;
    private final List<WatchConnection> touched = new ArrayList<>();
    private long now;
    private long sentEvents;
    private long sentBytes;

    /**
     * @param later runs something on this thread, after what came before
     * @param writable called on this thread for a connection that takes more again, after {@link #isWritable} was false
     */
    WatchSender(LongSupplier nanoTime, Consumer<Runnable> later, Consumer<WatchConnection> writable) {
        this.nanoTime = nanoTime;
        this.later = later;
        this.writable = writable;
        this.now = nanoTime.getAsLong();
    }

    void beginRound() {
        now = nanoTime.getAsLong();
    }

    /** Flushes what was sent in this round. */
    void endRound() {
        for (WatchConnection connected : touched) {
            connected.touched = false;
            connected.link.flush();
        }
        touched.clear();
    }

    // ---- whether ----------------------------------------------------------------------------------------------

    /**
     * Whether the watch can accept a frame now. If its connection is the obstacle, that reports when it is writable
     * again.
     */
    boolean takes(Watcher watcher, int bytes) {
        WatchConnection connected = watcher.connected;
        if (!watcher.hasWindow() || !isWritable(connected)) {
            return false;
        }
        boolean accepts = connected.link.accepts(bytes);
        if (!accepts && bytes < connected.awaitedBytes) {
            connected.awaitedBytes = bytes;
            connected.link.whenAccepts(bytes, () -> later.accept(() -> resume(connected)));
        }
        return accepts;
    }

    /** Whether the connection is writable now. If not, it reports when it is again. */
    boolean isWritable(WatchConnection connected) {
        if (connected.link.isWritable()) {
            return true;
        }
        if (!connected.waiting) {
            connected.waiting = true;
            connected.link.whenWritable(() -> later.accept(() -> resume(connected)));
        }
        return false;
    }

    private void resume(WatchConnection connected) {
        connected.waiting = false;
        connected.awaitedBytes = Integer.MAX_VALUE;
        writable.accept(connected);
    }

    /** Whether it was sent nothing for so long that progress is due. */
    boolean isSilent(Watcher watcher) {
        return now - watcher.lastSentNanos >= watcher.progressNanos;
    }

    // ---- statistics -------------------------------------------------------------------------------------------

    /** Since the start. */
    long sentEvents() {
        return sentEvents;
    }

    /** Since the start. */
    long sentBytes() {
        return sentBytes;
    }

    // ---- what -------------------------------------------------------------------------------------------------

    /** Sends events, and advances the watch's position past them. */
    void sendEvents(Watcher watcher, EventFrame frame) {
        watcher.events += frame.events();
        sentEvents += frame.events();
        watcher.next = frame.next();
        watcher.inParts = frame.next().isInside();
        watcher.sentRevision = Math.max(watcher.sentRevision, frame.next().revisionBefore());
        send(watcher, frame.frame());
    }

    /** Sends any kind of response. */
    void send(Watcher watcher, Frame frame) {
        watcher.windowUsed += frame.windowBytes();
        watcher.bytes += frame.windowBytes();
        sentBytes += frame.windowBytes();
        watcher.lastSentNanos = now;
        watcher.reply.send(frame.answer());
        WatchConnection connected = watcher.connected;
        if (!connected.touched) {
            connected.touched = true;
            touched.add(connected);
        }
    }
}
