package io.ratiskv.server.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects to another member's client port, whose host is looked up each time: with TLS where this member has certificates.
 * While a cluster is given them, a member that has none yet is connected to without.
 *
 * <p>Thread: any; the outcome comes on the given loop.
 */
final class MemberDialer {
    private static final Logger LOG = LoggerFactory.getLogger(MemberDialer.class);

    /**
     * A handshake may take so many times as long as a connect: a busy machine has much to compute, and one that is given up and begun
     * again takes longer yet.
     */
    private static final int HANDSHAKE_TIMEOUTS = 10;

    /** How a try ends. */
    interface Outcome {
        void connected(Channel channel, boolean withTls);

        /** @param refused its host answered, and nobody listens there */
        void failed(String why, boolean refused);
    }

    private final NetLoops loops;
    private final Executor lookups;
    private final Duration timeout;
    private final @Nullable ChannelTls tls;

    /** @param lookups runs host name look-ups, which may block for seconds */
    MemberDialer(NetLoops loops, Executor lookups, Duration timeout, @Nullable ChannelTls tls) {
        this.loops = loops;
        this.lookups = lookups;
        this.timeout = timeout;
        this.tls = tls;
    }

    /** @param handler gets what arrives */
    void dial(EventLoop loop, String address, Supplier<ChannelHandler> handler, Outcome outcome) {
        new Attempt(loop, address, handler, outcome).begin();
    }

    /** One try; each step ends it if it fails. */
    private final class Attempt {
        private final EventLoop loop;
        private final String host;
        private final String port;
        private final Supplier<ChannelHandler> handler;
        private final Outcome outcome;

        Attempt(EventLoop loop, String address, Supplier<ChannelHandler> handler, Outcome outcome) {
            this.loop = loop;
            int colon = address.lastIndexOf(':');
            this.host =
                    address.substring(0, Math.max(0, colon)).replace("[", "").replace("]", "");
            this.port = address.substring(colon + 1);
            this.handler = handler;
            this.outcome = outcome;
        }

        void begin() {
            orFailed(() -> {
                int number = Integer.parseInt(port);
                lookups.execute(() -> lookUp(number));
            });
        }

        // On the look-up executor: a name server that does not answer must not hold up a net loop.
        private void lookUp(int number) {
            try {
                InetSocketAddress address = new InetSocketAddress(InetAddress.getByName(host), number);
                onLoop(() -> orFailed(() -> connect(address, tls)));
            } catch (UnknownHostException e) {
                onLoop(() -> outcome.failed("has no such host: " + host, false));
            } catch (RuntimeException | Error e) {
                onLoop(() -> outcome.failed("cannot be looked up: " + e, false));
            }
        }

        private void orFailed(Runnable step) {
            try {
                step.run();
            } catch (RuntimeException | Error e) {
                outcome.failed("cannot be connected to: " + e, false);
            }
        }

        private void connect(InetSocketAddress address, @Nullable ChannelTls with) {
            loops.connect(loop, address, (int) timeout.toMillis(), handler).addListener(done -> {
                ChannelFuture connect = (ChannelFuture) done;
                if (!connect.isSuccess()) {
                    failed(connect.cause());
                } else if (with == null) {
                    outcome.connected(connect.channel(), false);
                } else {
                    orFailed(() -> agree(connect.channel(), address, with));
                }
            });
        }

        private void failed(Throwable cause) {
            // A timeout, too, is a ConnectException to Netty.
            boolean refused = cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException);
            outcome.failed(
                    refused ? "refuses connections: nobody listens there" : "cannot be connected to: " + cause,
                    refused);
        }

        private void agree(Channel channel, InetSocketAddress address, ChannelTls with) {
            SslHandler handshake = with.to(channel, host, address.getPort());
            handshake.setHandshakeTimeoutMillis(timeout.toMillis() * HANDSHAKE_TIMEOUTS);
            handshake.handshakeFuture().addListener(done -> {
                if (done.isSuccess()) {
                    with.watchDialed(channel, handshake);
                    outcome.connected(channel, true);
                    return;
                }
                channel.close();
                if (with.acceptsPlaintext() && done.cause() instanceof NotSslRecordException) {
                    orFailed(() -> connect(address, null));
                } else {
                    outcome.failed("does not agree on TLS: " + done.cause(), false);
                }
            });
            channel.pipeline().addFirst(handshake);
        }

        private void onLoop(Runnable task) {
            try {
                loop.execute(task);
            } catch (RejectedExecutionException e) {
                LOG.debug("the net loops are gone; nobody is left to connect to {}", host);
            }
        }
    }
}
