package io.ratiskv.cli.console.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the total size of the bodies of all pending requests, which unauthenticated clients can send too. When the
 * limit is exceeded, the connection with the largest incomplete body is closed.
 *
 * <p>Thread: any.
 */
final class BodyBudget {
    private final long bytesMax;
    private final AtomicLong taken = new AtomicLong();
    /** The connections that are in the middle of sending a body. */
    private final Set<Meter> incomplete = ConcurrentHashMap.newKeySet();

    BodyBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Counts what one connection sends. */
    final class Meter extends ChannelDuplexHandler {
        private final Channel channel;
        private final AtomicLong held = new AtomicLong();

        Meter(Channel channel) {
            this.channel = channel;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // Identity is meant.
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (message instanceof HttpContent content) {
                int bytes = content.content().readableBytes();
                held.addAndGet(bytes);
                if (message instanceof LastHttpContent) {
                    incomplete.remove(this);
                } else {
                    incomplete.add(this);
                }
                if (taken.addAndGet(bytes) > bytesMax && largest().end() == channel) {
                    ReferenceCountUtil.release(message);
                    return;
                }
            }
            ctx.fireChannelRead(message);
        }

        private Meter largest() {
            return incomplete.stream()
                    .max(Comparator.comparingLong(meter -> meter.held.get()))
                    .orElse(this);
        }

        private Channel end() {
            giveBack();
            channel.close();
            return channel;
        }

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            if (message instanceof HttpResponse) {
                giveBack();
            }
            ctx.write(message, promise);
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            giveBack();
            ctx.fireChannelInactive();
        }

        private void giveBack() {
            incomplete.remove(this);
            taken.addAndGet(-held.getAndSet(0));
        }
    }
}
