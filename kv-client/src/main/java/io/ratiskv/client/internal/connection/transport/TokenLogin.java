package io.ratiskv.client.internal.connection.transport;

import static io.ratiskv.client.internal.connection.threads.ClientThreads.runUnlessClosed;
import static io.ratiskv.client.internal.support.ClientLog.LOG;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.ratiskv.client.KvException;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LoginRequest;
import io.ratiskv.protocol.LoginResponse;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Logs in with a signed token on a new connection, and holds back the welcome until the member has accepted it. It then
 * leaves the pipeline and sends each renewed token as an exchange, which also reaches the far end of a tunnel.
 *
 * <p>Thread: network.
 */
final class TokenLogin extends ChannelInboundHandlerAdapter implements Exchange {
    private static final long PAUSE_MILLIS_MIN = 100;
    private static final long PAUSE_MILLIS_MAX = 60_000;
    private static final Set<ErrorCode> REFUSALS = Set.of(ErrorCode.UNAUTHENTICATED, ErrorCode.PERMISSION_DENIED);

    private final Tokens tokens;
    private final Connection connection;
    private final Channel channel;
    private @Nullable Response welcome;
    private boolean reused;
    private String offered = "";
    private String accepted = "";
    private String lastProblem = "";
    private long expiryNanos;

    TokenLogin(Tokens tokens, Connection connection, Channel channel) {
        this.tokens = tokens;
        this.connection = connection;
        this.channel = channel;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!(message instanceof Response response)) {
            context.fireChannelRead(message);
        } else if (response.hasWelcome()) {
            welcome = response;
            start(context);
        } else if (response.hasLogin() && welcome != null) {
            if (accept(response.getLogin())) {
                renewLater();
                context.pipeline().remove(this);
                context.fireChannelRead(welcome);
            } else {
                PasswordLogin.refuse(context, "jwt", "the token names another user than this client's first token");
            }
        } else if (reused && REFUSALS.contains(response.getError().getCode())) {
            // The refusal is not permanent, because the supplier may have a better token.
            tokens.forget(offered);
            Error.Builder retry = response.getError().toBuilder().setCode(ErrorCode.UNAVAILABLE);
            context.fireChannelRead(response.toBuilder().setError(retry).build());
        } else {
            context.fireChannelRead(message);
        }
    }

    private void start(ChannelHandlerContext context) {
        Consumer<String> send = token -> {
            connection.loggingIn(false);
            offered = token;
            PasswordLogin.send(context, LoginRequest.newBuilder().setJwt(token));
        };
        String known = tokens.reusable();
        if (known != null) {
            reused = true;
            send.accept(known);
        } else {
            connection.loggingIn(true);
            String field = tokens.areFromFile() ? "jwt" : "jwt-supplier";
            fetch(send, problem -> PasswordLogin.refuse(context, field, "no token to log in with: " + problem));
        }
    }

    private void fetch(Consumer<String> fetched, Consumer<String> failed) {
        tokens.fetch()
                .whenComplete((token, failure) -> runUnlessClosed(channel.eventLoop(), () -> {
                    if (failure == null) {
                        fetched.accept(token);
                    } else {
                        Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
                        failed.accept(Objects.toString(cause.getMessage(), cause.toString()));
                    }
                }));
    }

    private boolean accept(LoginResponse login) {
        accepted = offered;
        lastProblem = "";
        expiryNanos = connection.scheduler().nanoTime() + MILLISECONDS.toNanos(login.getRemainingMs());
        return tokens.accept(accepted, login.getUser(), expiryNanos);
    }

    private void renewLater() {
        long third = NANOSECONDS.toMillis(expiryNanos - connection.scheduler().nanoTime()) / 3;
        long pause = Math.max(PAUSE_MILLIS_MIN, Math.min(PAUSE_MILLIS_MAX, third));
        connection.scheduler().after(MILLISECONDS.toNanos(pause), this::renew);
    }

    private void renew() {
        if (channel.isActive()) {
            fetch(this::offer, this::notRenewed);
        }
    }

    private void offer(String token) {
        if (token.equals(accepted) || !connection.wasWelcomed()) {
            renewLater();
        } else if (channel.isActive()) {
            offered = token;
            connection.send(this);
        }
    }

    private void notRenewed(String problem) {
        if (!problem.equals(lastProblem)) {
            lastProblem = problem;
            LOG.log(System.Logger.Level.WARNING, "The token was not renewed; access ends when it expires: " + problem);
        }
        renewLater();
    }

    @Override
    public Outgoing request(long requestId) {
        LoginRequest.Builder login = LoginRequest.newBuilder().setJwt(offered);
        return Outgoing.of(requestId, Request.newBuilder().setLogin(login).build());
    }

    @Override
    public boolean isUrgent() {
        return true;
    }

    @Override
    public boolean needsAdmission() {
        return false;
    }

    @Override
    public void response(Response response) {
        if (response.hasLogin() && accept(response.getLogin())) {
            renewLater();
        } else {
            notRenewed(response.getError().getMessage());
        }
    }

    @Override
    public void refused(KvException reason) {
        notRenewed(String.valueOf(reason.getMessage()));
    }

    @Override
    public void lost(String reason, boolean sent) {
        // The next connection logs in again.
    }
}
