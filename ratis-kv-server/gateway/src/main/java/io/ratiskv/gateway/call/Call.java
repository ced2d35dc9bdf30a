package io.ratiskv.gateway.call;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.AsyncKvClient;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.gateway.users.Caller;
import io.ratiskv.gateway.users.Users;
import io.ratiskv.protocol.platform.Futures;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request or gRPC call, from its headers until its response has ended or its sender has gone. It holds the
 * caller's client and a share of the {@link MemoryBudget}, and releases both when it ends.
 *
 * <p>Thread: the event loop of the connection, except {@link #execute} and {@link #resume}.
 */
public final class Call implements Executor {
    /** An estimate of the objects of an open call, which also limits the number of calls. */
    private static final int OVERHEAD_BYTES = 2048;

    private final HttpServerRequest request;
    private final Object connection;

    /** Names the call's account in a {@link Budget}. The streams of a connection have one of their own. */
    Object account;

    private final Context context;
    private final Thread loop = Thread.currentThread();
    final MemoryBudget budget;
    private final Users users;
    private final List<Runnable> whenEnded = new ArrayList<>(2);
    private @Nullable Runnable whenStopping;
    private @Nullable Runnable whenEstablished;
    private final List<Runnable> whenReleased = new ArrayList<>(2);
    private @Nullable Caller caller;
    private boolean admitted;
    private boolean ended;
    private boolean invalid;
    private boolean outlivesToken;
    private boolean tokenEnded;
    private boolean awaitsRequest;
    private boolean paused;
    private long reservedBytes;
    long requestBytes;

    /** The part of the reserved memory that the next writes take over. */
    private long responseBytes;

    /** The part of the reserved and unsent memory that is in the connection's account of the budget. */
    private long readBytes;

    private long partialRequestBytes;
    private long unsentBytes;
    private long progressNanos = System.nanoTime();

    /** Takes over the end and close handlers of the request's response. */
    public Call(HttpServerRequest request, Context context, MemoryBudget budget, Users users) {
        this.request = request;
        this.connection = request.connection();
        this.account = connection;
        this.context = context;
        this.budget = budget;
        this.users = users;
        request.response().endHandler(done -> end()).closeHandler(gone -> end());
    }

    public HttpServerRequest request() {
        return request;
    }

    /** Returns an object that is equal for the calls of one connection. Thread: any. */
    public Object connection() {
        return connection;
    }

    /** Returns the context of the event loop, for timers and blocking work. */
    public Context context() {
        return context;
    }

    /**
     * Identifies the caller. Completes on the event loop, and never if the call has ended by then.
     *
     * @see Users#authenticate
     */
    public CompletableFuture<Caller> authenticate() {
        CompletableFuture<Caller> result = new CompletableFuture<>();
        resume(users.authenticate(request)).whenComplete((found, failure) -> {
            if (ended) {
                if (found != null) {
                    found.close();
                }
            } else if (failure != null) {
                result.completeExceptionally(failure);
            } else {
                caller = found;
                checkEstablished();
                found.onInvalid(what -> context.runOnContext(later -> invalidate(what)));
                result.complete(found);
            }
        });
        return result;
    }

    /** Returns the caller, once {@link #authenticate} has succeeded. */
    public Caller caller() {
        return requireNonNull(caller, "the call is not authenticated");
    }

    /** Returns the client that acts as the caller. */
    public AsyncKvClient db() {
        return caller().client().async();
    }

    /** Runs the task on the event loop: immediately if that is the current thread. */
    @Override
    public void execute(Runnable task) {
        if (Thread.currentThread().equals(loop)) {
            task.run();
        } else {
            context.runOnContext(ignored -> task.run());
        }
    }

    /**
     * Runs the task on the event loop after that has polled its sockets, even if the call has ended. Netty otherwise
     * runs tasks for a whole quantum without polling, as long as each leads to another one. Timers wait for the poll.
     */
    void afterPolling(Runnable task) {
        context.runOnContext(
                later -> context.owner().timer(1, TimeUnit.NANOSECONDS).onSuccess(expired -> task.run()));
    }

    /**
     * Returns a future that completes on the event loop with the result of {@code work}, even if the call has ended.
     * The gateway reports an unknown outcome and never resolves it, so the client is told to forget that write.
     */
    public <T> CompletableFuture<T> resume(CompletableFuture<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        work.whenComplete((value, failure) -> execute(() -> {
            if (failure == null) {
                result.complete(value);
                return;
            }
            Throwable cause = Futures.cause(failure);
            if (cause instanceof OutcomeUnknownException unknown && caller != null) {
                caller.client().abandon(unknown.id());
            }
            result.completeExceptionally(cause);
        }));
        return result;
    }

    /** Runs the task after the delay, unless the call has ended. */
    public void schedule(Duration delay, Runnable task) {
        context.owner()
                .setTimer(
                        Math.max(1, delay.toMillis()),
                        id -> execute(() -> {
                            if (!ended) {
                                task.run();
                            }
                        }));
    }

    /** Like {@link #schedule}, for the one long timer of a call, which must not keep it in memory after its end. */
    public void afterWait(Duration wait, Runnable task) {
        long timer = context.owner().setTimer(Math.max(1, wait.toMillis()), id -> execute(task));
        onEnd(() -> context.owner().cancelTimer(timer));
    }

    /** Returns whether the response has ended or its receiver has gone. */
    public boolean isEnded() {
        return ended;
    }

    /** Runs the action when the call ends, before its caller is closed, or now if it has ended. */
    public void onEnd(Runnable action) {
        if (ended) {
            action.run();
        } else {
            whenEnded.add(action);
        }
    }

    /** Removes an action of {@link #onEnd}, so that a long stream does not accumulate them. */
    void removeOnEnd(Runnable action) {
        if (!ended) {
            whenEnded.remove(action);
        }
    }

    /**
     * Sets how a call that could last long ends early, when the gateway shuts down or the caller's credential stops
     * being valid. In both cases the client should call again.
     */
    public void onStop(Runnable action) {
        whenStopping = action;
        if (invalid) {
            context.runOnContext(later -> stop());
        }
    }

    private void invalidate(Caller.Invalid what) {
        tokenEnded |= what == Caller.Invalid.TOKEN;
        if (what != Caller.Invalid.TOKEN || !outlivesToken) {
            invalid = true;
            stop();
        }
    }

    /**
     * Lets the call continue after its token has ended, as a member's connections do after a change of the password.
     * Most clients do not replace the token of a stream, and would lose their watches and leases. Members still deny
     * the requests of a user who is disabled or removed.
     */
    public void outliveToken() {
        outlivesToken = true;
    }

    /** Returns whether the caller's token has ended, so that it must start nothing new on this call. */
    public boolean hasTokenEnded() {
        return tokenEnded;
    }

    /** Returns whether the caller's credential has ended since it was checked. */
    public boolean isInvalid() {
        return invalid;
    }

    /** Runs the action once: when the call has both a caller and its first request, or else when it ends. */
    public void onEstablished(Runnable action) {
        whenEstablished = action;
    }

    /** Adds an action for when the call has ended and its whole response has been sent or dropped. */
    public void onReleased(Runnable action) {
        whenReleased.add(action);
    }

    private void checkReleased() {
        if (ended && unsentBytes == 0) {
            whenReleased.forEach(Runnable::run);
        }
    }

    private void checkEstablished() {
        Runnable action = whenEstablished;
        if (action != null && (ended || (caller != null && !awaitsRequest))) {
            whenEstablished = null;
            action.run();
        }
    }

    /** Returns why the call was stopped, for an error's detail. */
    public String whyStopped() {
        return invalid || tokenEnded
                ? "the credential of this call is no longer valid"
                : "the gateway is shutting down";
    }

    /** Tells the call that the gateway is shutting down. */
    public void stop() {
        if (!ended && whenStopping != null) {
            whenStopping.run();
        }
    }

    private void end() {
        execute(() -> {
            if (ended) {
                return;
            }
            ended = true;
            checkEstablished();
            try {
                whenEnded.forEach(Runnable::run);
            } finally {
                budget.release(reservedBytes + partialRequestBytes + (admitted ? OVERHEAD_BYTES : 0));
                reservedBytes = 0;
                partialRequestBytes = 0;
                keepReadBytes(unsentBytes);
                progressNanos = System.nanoTime();
                if (caller != null) {
                    caller.close();
                }
                checkReleased();
            }
        });
    }

    /**
     * Reserves the memory that every call needs.
     *
     * @throws BusyException if the budget is exhausted
     */
    public void admit() {
        if (!tryAdmit()) {
            throw busy();
        }
    }

    private boolean tryAdmit() {
        if (!admitted && !ended) {
            admitted = budget.tryReserve(OVERHEAD_BYTES, 0);
        }
        return admitted || ended;
    }

    /**
     * Checks that a call which may stay open for ever does not use the memory that is kept for small calls.
     *
     * @throws BusyException if it does
     */
    public void admitLongLived() {
        account = List.of(connection);
        if (!budget.tryReserve(0, MemoryBudget.SMALL_BYTES + 1)) {
            throw busy();
        }
    }

    /** Returns whether the budget would have room for this much if nothing else used it. */
    public boolean couldEverReserve(long bytes) {
        return bytes + OVERHEAD_BYTES <= budget.largeLimit();
    }

    /**
     * Reserves memory until it is released or the call ends.
     *
     * @throws BusyException if the budget is exhausted or the call has ended
     */
    public void reserve(long bytes) {
        if (!tryReserve(bytes)) {
            throw busy();
        }
    }

    /** Like {@link #reserve}, but returns whether it succeeded. */
    public boolean tryReserve(long bytes) {
        long total = reservedBytes + partialRequestBytes + unsentBytes + bytes;
        if (ended || !budget.tryReserve(bytes, total)) {
            return false;
        }
        reservedBytes += bytes;
        return true;
    }

    /** Returns reserved memory to the budget, at most as much as the call has. */
    public void release(long bytes) {
        long released = Math.min(bytes, reservedBytes);
        reservedBytes -= released;
        budget.release(released);
        keepReadBytes(reservedBytes + unsentBytes);
    }

    /** Like {@link #tryReserve}, but leaves the memory to reads that wait, as {@link Budget#tryTake} does. */
    boolean tryReserveForRead(long bytes, boolean hasTurn) {
        if (reservedBytes + unsentBytes + bytes <= MemoryBudget.SMALL_BYTES) {
            return tryReserve(bytes);
        }
        boolean taken = !ended && budget.bytes.tryTake(this, bytes, hasTurn);
        addReadBytes(taken ? bytes : 0);
        return taken;
    }

    /**
     * Like {@link #tryReserve}, for a stream that can read these bytes again. While memory is short, the streams of a
     * connection together get only its share, or one message of any size.
     */
    public boolean tryReserveForStream(long bytes) {
        boolean isSmall = reservedBytes + unsentBytes + bytes <= MemoryBudget.SMALL_BYTES;
        return (isSmall || !budget.isShort() || budget.bytes.isShare(this, bytes)) && tryReserveForRead(bytes, true);
    }

    CompletableFuture<Void> awaitForRead(long bytes) {
        return budget.await(this, bytes).thenRun(() -> addReadBytes(bytes));
    }

    void releaseForRead(long bytes) {
        long kept = Math.max(0, readBytes - bytes);
        release(bytes);
        keepReadBytes(kept);
    }

    private void addReadBytes(long bytes) {
        reservedBytes += bytes;
        readBytes += bytes;
    }

    private void keepReadBytes(long max) {
        if (readBytes > max) {
            budget.bytes.disown(this, readBytes - max);
            readBytes = max;
        }
    }

    /**
     * Returns whether the call may reserve memory for what it can read again. If so, the action runs, on any thread,
     * before another call waits for memory or when one is refused, unless it is {@link #withdrawOffer withdrawn}.
     */
    public boolean offerToDrop(Runnable drop) {
        budget.droppable.add(drop);
        return !budget.isShort();
    }

    public void withdrawOffer(Runnable drop) {
        budget.droppable.remove(drop);
    }

    /**
     * Exchanges all reserved memory for that of a response of this size, which {@link #sending} takes over. Returns
     * whether the budget has room. A small response always has, so that the result of a write is not lost.
     */
    public boolean reserveResponse(long bytes) {
        // Only the difference, because calls on other event loops would take what is released for a moment.
        if (bytes <= reservedBytes) {
            release(reservedBytes - bytes);
        } else if (bytes > MemoryBudget.SMALL_BYTES && !tryReserve(bytes - reservedBytes)) {
            release(reservedBytes);
            return false;
        }
        responseBytes = reservedBytes;
        return true;
    }

    /** Runs writes that take over this much reserved memory, and releases what they leave of it. */
    public void sendReserved(long bytes, Runnable writes) {
        responseBytes = bytes;
        try {
            writes.run();
        } finally {
            release(responseBytes);
            responseBytes = 0;
        }
    }

    BusyException busy() {
        return new BusyException(
                "the gateway's memory for requests and responses is exhausted (gateway.response-bytes is "
                        + budget.limit() + ")");
    }

    /**
     * Reserves memory for a part of the request that has arrived.
     *
     * @throws BusyException if the budget is exhausted
     */
    public void received(int bytes) {
        reserve(bytes);
        reservedBytes -= bytes;
        if (partialRequestBytes == 0 && unsentBytes == 0) {
            progressNanos = System.nanoTime();
        }
        partialRequestBytes += bytes;
    }

    /** Counts the call as stalled until its first message is {@link #completed}. */
    public void awaitRequest() {
        awaitsRequest = true;
    }

    /** Records whether the gateway has stopped reading the request, which is then not the peer's delay. */
    public void setPaused(boolean newPaused) {
        paused = newPaused;
        if (unsentBytes == 0) {
            progressNanos = System.nanoTime();
        }
    }

    /** Turns bytes that were {@link #received} into reserved memory, because their message is complete. */
    public void completed(long bytes) {
        requestBytes = bytes;
        long moved = Math.min(bytes, partialRequestBytes);
        awaitsRequest = false;
        checkEstablished();
        partialRequestBytes -= moved;
        reservedBytes += moved;
        if (unsentBytes == 0) {
            progressNanos = System.nanoTime();
        }
    }

    /**
     * Reads the whole body into reserved memory. Call it before the request handler returns. Fails with
     * {@link BodyTooLargeException} or {@link BusyException}, and then discards the rest.
     */
    public CompletableFuture<Buffer> readBody(int bytesMax) {
        CompletableFuture<Buffer> result = new CompletableFuture<>();
        AtomicReference<Buffer> arrived = new AtomicReference<>(Buffer.buffer());
        long declared = declaredLength();
        awaitRequest();
        request.handler(chunk -> {
            if (result.isDone()) {
                return;
            }
            try {
                Buffer body = requireNonNull(arrived.get());
                if (body.length() + chunk.length() > bytesMax) {
                    throw new BodyTooLargeException(bytesMax);
                }
                received(chunk.length());
                // Doubling beyond the body's length could take a whole region of the heap, which is not counted.
                if (body.length() <= declared / 2 && body.length() + chunk.length() > declared / 2) {
                    body = Buffer.buffer((int) declared).appendBuffer(body);
                    arrived.set(body);
                }
                body.appendBuffer(chunk);
            } catch (BodyTooLargeException | BusyException e) {
                request.handler(null).endHandler(null).exceptionHandler(null);
                result.completeExceptionally(e);
            }
        });
        request.endHandler(done -> {
            Buffer body = requireNonNull(arrived.get());
            completed(body.length());
            // The request lives as long as a stream or a waiting write does, and must not keep the body.
            request.handler(null).endHandler(null);
            result.complete(body);
        });
        // A request fails only with its connection or stream, so no response can be sent.
        request.exceptionHandler(broken -> end());
        if (!tryAdmit()) {
            result.completeExceptionally(busy());
        } else if (declared > bytesMax) {
            result.completeExceptionally(new BodyTooLargeException(bytesMax));
        } else if (request.headers().contains(HttpHeaders.EXPECT, HttpHeaders.CONTINUE, true)) {
            request.response().writeContinue();
        }
        return result;
    }

    private long declaredLength() {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        return length != null && length.matches("[0-9]{1,18}") ? Long.parseLong(length) : 0;
    }

    /** Counts the bytes of a write against the budget until the write has completed, and returns its future. */
    public Future<Void> sending(long bytes, Future<Void> write) {
        if (unsentBytes == 0) {
            progressNanos = System.nanoTime();
        }
        long takenOver = Math.min(bytes, Math.min(responseBytes, reservedBytes));
        responseBytes -= takenOver;
        reservedBytes -= takenOver;
        unsentBytes += bytes;
        budget.reserveAnyway(bytes - takenOver);
        return write.andThen(written -> {
            unsentBytes -= bytes;
            budget.release(bytes);
            keepReadBytes(reservedBytes + unsentBytes);
            progressNanos = System.nanoTime();
            checkReleased();
        });
    }

    /** Returns the bytes that were passed to {@link #sending} and have not reached the socket. */
    public long unsentBytes() {
        return unsentBytes;
    }

    /** Returns the bytes that the call holds until its peer sends the rest of a message or reads the response. */
    public long stalledBytes() {
        return unsentBytes + (paused || ended ? 0 : partialRequestBytes + (awaitsRequest ? OVERHEAD_BYTES : 0));
    }

    /** Returns the {@link System#nanoTime} at which the peer last completed a message in either direction. */
    public long progressNanos() {
        return progressNanos;
    }
}
