package io.ratiskv.cli.console.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.flow.FlowControlHandler;
import io.ratiskv.protocol.console.AddressRange;
import io.ratiskv.protocol.console.MemberConsole;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Sets up HTTP on connections and enforces their limits: {@link #HEAD_BYTES_MAX}, {@link #BODY_BYTES_MAX}, and
 * {@link #CONNECTIONS_MAX}, above which the least recently used connection is closed. See also {@link WebConnection}.
 *
 * <p>Thread: any.
 */
public final class WebConnections implements AutoCloseable {
    /** Enough for a hundred browsers with several connections each. */
    static final int CONNECTIONS_MAX = 1_024;

    static final int LINE_BYTES_MAX = MemberConsole.LINE_BYTES_MAX;

    static final int HEAD_BYTES_MAX = 16 << 10;
    /** Has room for the largest request that a member can be set to accept, 3 MiB, in base64. */
    static final int BODY_BYTES_MAX = 5 << 20;

    static final int BODIES_BYTES_MAX = 16 << 20;

    private static final int CHUNK_BYTES_MAX = 8 << 10;

    private final WebSite site;
    private final TrustedProxies proxies;
    private final BodyBudget bodies = new BodyBudget(BODIES_BYTES_MAX);
    /** Least recently used first. Guarded by itself. */
    private final Set<Channel> open = new LinkedHashSet<>();

    private boolean isClosed;

    /** Trusts no proxy. */
    public WebConnections(WebSite site) {
        this(site, List.of());
    }

    /** @param trustedProxies the peers whose forwarded headers are used */
    public WebConnections(WebSite site, List<AddressRange> trustedProxies) {
        this.site = site;
        this.proxies = new TrustedProxies(trustedProxies);
    }

    /** Treats everything that the connection receives from now on as HTTP requests. */
    public void serve(ChannelPipeline pipeline, MemberConsole.Browser browser) {
        Channel channel = pipeline.channel();
        active(channel);
        channel.closeFuture().addListener(closed -> forget(channel));
        if (pipeline.get(HttpServerCodec.class) == null) {
            pipeline.addLast(new HttpServerCodec(LINE_BYTES_MAX, HEAD_BYTES_MAX, CHUNK_BYTES_MAX));
        }
        pipeline.addLast(new HttpServerKeepAliveHandler())
                .addLast(bodies.new Meter(channel))
                .addLast(new HttpObjectAggregator(BODY_BYTES_MAX, true))
                .addLast(new FlowControlHandler())
                .addLast(new WebConnection(site, browser, proxies, this::active));
    }

    private void active(Channel channel) {
        Channel over = null;
        synchronized (open) {
            open.remove(channel);
            if (isClosed) {
                over = channel;
            } else if (open.size() >= CONNECTIONS_MAX) {
                Iterator<Channel> byUse = open.iterator();
                over = byUse.next();
                byUse.remove();
            }
            open.add(channel);
        }
        if (over != null) {
            over.close();
        }
    }

    private void forget(Channel channel) {
        synchronized (open) {
            open.remove(channel);
        }
    }

    @Override
    public void close() {
        Set<Channel> all;
        synchronized (open) {
            isClosed = true;
            all = new LinkedHashSet<>(open);
        }
        all.forEach(Channel::close);
    }
}
