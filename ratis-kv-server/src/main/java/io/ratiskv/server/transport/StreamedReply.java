package io.ratiskv.server.transport;

import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.read.ReadOwner;
import io.ratiskv.server.read.ReadReply;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Streams the response to a read as frames, no faster than the client reads them. */
final class StreamedReply<T> implements ReadReply<T> {
    private final PendingReply reply;
    private final BiConsumer<Response.Builder, T> put;
    private final Supplier<@Nullable Refusal> forbidden;
    private final Predicate<RangeRequest> mayInclude;
    private volatile int neededBytes;
    private volatile long takenBytes;

    /**
     * @param put sets the response's body
     * @param forbidden see {@link ReadReply#forbidden}
     */
    StreamedReply(PendingReply reply, BiConsumer<Response.Builder, T> put, Supplier<@Nullable Refusal> forbidden) {
        this(reply, put, forbidden, further -> false);
    }

    private StreamedReply(
            PendingReply reply,
            BiConsumer<Response.Builder, T> put,
            Supplier<@Nullable Refusal> forbidden,
            Predicate<RangeRequest> mayInclude) {
        this.reply = reply;
        this.put = put;
        this.forbidden = forbidden;
        this.mayInclude = mayInclude;
    }

    /** Returns a reply that may include these further ranges. */
    StreamedReply<T> including(Predicate<RangeRequest> further) {
        return new StreamedReply<>(reply, put, forbidden, further);
    }

    @Override
    public boolean mayInclude(RangeRequest further) {
        return mayInclude.test(further);
    }

    @Override
    public @Nullable Refusal forbidden() {
        return forbidden.get();
    }

    @Override
    public void fresh(long nowNanos) {
        reply.fresh(nowNanos);
    }

    @Override
    public void woken(long nowNanos) {
        reply.woken(nowNanos);
    }

    @Override
    public void part(T part, boolean continues) {
        Response.Builder response = Response.newBuilder();
        put.accept(response, part);
        if (continues) {
            reply.part(response);
        } else {
            reply.answered(response);
        }
    }

    @Override
    public void answered(byte[] response) {
        reply.answered(response);
    }

    @Override
    public void refused(Refusal refusal) {
        reply.refused(refusal);
    }

    @Override
    public boolean isWritable() {
        boolean isWritable = reply.connection().writer().takesReads(neededBytes);
        if (isWritable) {
            reply.setDelayed(false);
        }
        return isWritable;
    }

    @Override
    public boolean hasDelayedReads() {
        return reply.connection().delayedReads.get() > 0;
    }

    @Override
    public boolean accepts(int bytes) {
        neededBytes = bytes;
        return reply.connection().writer().accepts(bytes);
    }

    @Override
    public ReadOwner owner() {
        return reply.owner();
    }

    @Override
    public boolean isStalled() {
        ReplyWriter writer = reply.connection().writer();
        return writer.pendingBytes() > 0 && writer.takenBytes() == takenBytes;
    }

    @Override
    public void whenWritable(Runnable resume) {
        reply.setDelayed(true);
        takenBytes = reply.connection().writer().takenBytes();
        reply.connection().writer().whenTakesReads(neededBytes, resume);
    }

    @Override
    public boolean isCancelled() {
        return reply.isCancelled();
    }

    @Override
    public boolean isGone() {
        return reply.connection().writer().isClosed();
    }
}
