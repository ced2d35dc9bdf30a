package io.ratiskv.server.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import io.ratiskv.protocol.console.MemberConsole;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.transport.tls.ChannelTls;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides what each caller may see on one HTTP port.
 *
 * <p>Without TLS, callers are anonymous. They see everything while the cluster is insecure, and otherwise only whether
 * a probe succeeds. With TLS, a client certificate identifies the caller. Browsers need none, because the console has
 * its own login.
 *
 * <p>Thread: the port's event loop.
 */
public final class HttpAudience {
    private static final String CONSOLE = "/console";

    private final AdminPages pages;
    private final @Nullable ChannelTls tls;
    private final boolean isPublic;
    private final Optional<MemberConsole.Running> console;

    private HttpAudience(
            AdminPages pages, @Nullable ChannelTls tls, boolean isPublic, Optional<MemberConsole.Running> console) {
        this.pages = pages;
        this.tls = tls;
        this.isPublic = isPublic;
        this.console = console;
    }

    /**
     * Returns the policy of the HTTP port.
     *
     * @param isPublic whether anonymous callers may see everything, until the pages are hidden
     */
    public static HttpAudience plain(AdminPages pages, boolean isPublic, Optional<MemberConsole.Running> console) {
        return new HttpAudience(pages, null, isPublic, console);
    }

    /** Returns the policy of the HTTPS port. */
    public static HttpAudience secure(AdminPages pages, ChannelTls tls, Optional<MemberConsole.Running> console) {
        return new HttpAudience(pages, tls, false, console);
    }

    boolean isEncrypted() {
        return tls != null;
    }

    boolean hasConsole() {
        return console.isPresent();
    }

    String serves() {
        return isEncrypted() ? "metrics over HTTPS" : "metrics and probes";
    }

    String setting() {
        return isEncrypted() ? "http.tls-listen" : "http.listen";
    }

    void encrypt(ChannelPipeline pipeline) {
        if (tls != null) {
            pipeline.addLast(tls.accepted(pipeline.channel()));
        }
    }

    /** Identifies the caller after the handshake. Without TLS, the caller is anonymous. */
    Caller callerOf(Channel channel) {
        return tls == null
                ? Caller.NOBODY
                : tls.callerOf(channel, channel.pipeline().get(SslHandler.class));
    }

    /** Returns the console if the request is for it and this port may serve it. */
    Optional<MemberConsole.Running> console(PageRequest request) {
        return isForConsole(request) && (isEncrypted() || isOpen()) ? console : Optional.empty();
    }

    private static boolean isForConsole(PageRequest request) {
        return request.path().equals(CONSOLE) || request.path().startsWith(CONSOLE + "/");
    }

    private boolean isOpen() {
        return isPublic && !pages.isHidden();
    }

    CompletableFuture<PageResponse> respond(PageRequest request, Caller caller) {
        if (isForConsole(request)) {
            return console.isEmpty()
                    ? CompletableFuture.completedFuture(PageResponse.plain(404, "the console is off: http.console\n"))
                    : refused("the cluster is secured: the console is served over HTTPS, http.tls-listen");
        }
        if (tls == null) {
            return isOpen() ? pages.respond(request) : pages.respondToAnonymous(request);
        }
        if (caller.equals(Caller.NOBODY)) {
            return refused("a client certificate is required, for example: curl --cert tls.crt --key tls.key");
        }
        return tls.mayObserve(caller) ? pages.respond(request) : refused("no role of " + caller + " grants observe");
    }

    private static CompletableFuture<PageResponse> refused(String why) {
        return CompletableFuture.completedFuture(PageResponse.plain(403, why + "\n"));
    }
}
