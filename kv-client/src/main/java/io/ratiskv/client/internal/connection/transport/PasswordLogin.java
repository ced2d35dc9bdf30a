package io.ratiskv.client.internal.connection.transport;

import static io.ratiskv.client.internal.connection.threads.ClientThreads.runUnlessClosed;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.ratiskv.client.internal.support.ApplicationCode;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LoginRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.login.ChannelBinding;
import io.ratiskv.protocol.login.PasswordKeys;
import io.ratiskv.protocol.login.ScramClient;
import io.ratiskv.protocol.login.ScramException;
import java.security.cert.X509Certificate;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Logs in with a password on a new connection. It holds back the welcome until the member has accepted the password.
 * The {@link Greeting} behind it sees a rejection as a rejected greeting.
 *
 * <p>Thread: network, except for the slow hashing.
 */
final class PasswordLogin extends ChannelInboundHandlerAdapter {
    private final String user;
    private final LoginRequest origin;
    private final Supplier<String> password;
    private final Executor mayWait;
    private final Consumer<Boolean> hashing;
    private @Nullable Response welcome;
    private @Nullable ScramClient scram;
    private ScramClient.@Nullable Proof proof;

    /**
     * @param origin contains the forwarded address, if any
     * @param password called for each login
     * @param mayWait the executor that fetches and hashes the password
     * @param hashing notified when hashing starts and ends
     */
    PasswordLogin(
            String user, LoginRequest origin, Supplier<String> password, Executor mayWait, Consumer<Boolean> hashing) {
        this.user = user;
        this.origin = origin;
        this.password = password;
        this.mayWait = mayWait;
        this.hashing = hashing;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!(message instanceof Response response) || !(response.hasWelcome() || response.hasLogin())) {
            context.fireChannelRead(message);
            return;
        }
        try {
            if (response.hasWelcome()) {
                welcome = response;
                scram = new ScramClient(user, ChannelBinding.of(certificate(context)));
                send(context, origin.toBuilder().setScram(scram.first()));
            } else if (proof != null && welcome != null) {
                proof.check(response.getLogin().getScram());
                context.pipeline().remove(this);
                context.fireChannelRead(welcome);
            } else if (scram != null) {
                prove(context, scram, scram.challenge(response.getLogin().getScram()));
            }
        } catch (ScramException | SSLPeerUnverifiedException e) {
            refuse(context, "credentials", String.valueOf(e.getMessage()));
        }
    }

    private static X509Certificate certificate(ChannelHandlerContext context) throws SSLPeerUnverifiedException {
        SslHandler tls = context.pipeline().get(SslHandler.class);
        return (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
    }

    private void prove(ChannelHandlerContext context, ScramClient client, ScramClient.Challenge challenge) {
        hashing.accept(true);
        try {
            mayWait.execute(() -> ApplicationCode.run(
                    () -> {
                        PasswordKeys keys = PasswordHashes.OF_PROCESS.keys(password.get(), challenge.salt());
                        runUnlessClosed(context.executor(), () -> {
                            hashing.accept(false);
                            proof = client.prove(challenge, keys);
                            send(context, LoginRequest.newBuilder().setScram(proof.message()));
                        });
                    },
                    e -> runUnlessClosed(
                            context.executor(),
                            () -> refuse(context, "credentials", "no password to log in with: " + e.getMessage()))));
        } catch (RejectedExecutionException closing) {
            context.close();
        }
    }

    static void send(ChannelHandlerContext context, LoginRequest.Builder step) {
        Request request = Request.newBuilder().setLogin(step).build();
        // The greeting has its response, so its request id is free again.
        new FrameWriter(context).write(Outgoing.of(Connection.HELLO_ID, request));
    }

    static void refuse(ChannelHandlerContext context, String field, String reason) {
        context.fireChannelRead(Response.newBuilder()
                .setError(Error.newBuilder()
                        .setCode(ErrorCode.UNAUTHENTICATED)
                        .setField(field)
                        .setMessage(reason))
                .build());
    }
}
