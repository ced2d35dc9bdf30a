package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.ratiskv.protocol.tls.LiveCertificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Calls a secured gateway over one connection for gRPC and one for JSON. Responses and errors are returned as JSON. */
final class TlsCaller implements AutoCloseable {
    enum Transport {
        GRPC,
        JSON
    }

    /** A method, with its path below {@code /v3/}. */
    record Rpc(MethodDescriptor<? extends Message, ? extends Message> method, String path) {}

    /** The responses of one call. */
    record Responses(BlockingQueue<String> lines) {
        String next() {
            try {
                String line = lines.poll(TIMEOUT.toSeconds(), SECONDS);
                assertThat(line).as("the next response").isNotNull();
                return line;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }
    }

    private static final ObjectMapper MAPPER = new ObjectMapper();

    private final String endpoint;
    private final ManagedChannel channel;
    private final HttpClient http;

    /**
     * @param files a directory with {@code ca.crt}, and with {@code tls.crt} and {@code tls.key} to present a
     *     certificate
     */
    TlsCaller(String endpoint, Path files) throws IOException {
        this.endpoint = endpoint;
        channel = NettyChannelBuilder.forTarget(endpoint)
                .sslContext(grpcTls(files))
                .build();
        http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(LiveCertificates.ofClient(files).context(LiveCertificates.Callers.MEMBERS))
                .build();
    }

    static SslContext grpcTls(Path files) throws IOException {
        SslContextBuilder tls = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                .trustManager(files.resolve("ca.crt").toFile());
        if (Files.exists(files.resolve("tls.crt"))) {
            tls.keyManager(
                    files.resolve("tls.crt").toFile(), files.resolve("tls.key").toFile());
        }
        return tls.build();
    }

    /**
     * @param request in protobuf's text format
     * @param header a name and a value, or nothing
     */
    Responses start(Transport transport, Rpc rpc, String request, String... header) {
        Responses responses = new Responses(new LinkedBlockingQueue<>());
        Message message = parse(rpc, request);
        if (transport == Transport.GRPC) {
            startGrpc(rpc.method(), header, responses).accept(message);
        } else {
            HttpRequest.Builder post = HttpRequest.newBuilder(URI.create("https://" + endpoint + "/v3/" + rpc.path()))
                    .POST(HttpRequest.BodyPublishers.ofString(json(message)));
            http.sendAsync(
                            (header.length == 0 ? post : post.headers(header)).build(),
                            HttpResponse.BodyHandlers.ofLines())
                    .thenAcceptAsync(response -> response.body().forEach(responses.lines()::add), task -> {
                        Thread reader = new Thread(task);
                        reader.setDaemon(true);
                        reader.start();
                    })
                    .whenComplete((done, failure) -> responses.lines().add("ended: " + failure));
        }
        return responses;
    }

    /** Sends the headers of a gRPC call. The result sends its request, and returns the first response. */
    Supplier<String> sendHeaders(Rpc rpc, String request, String... header) {
        Responses responses = new Responses(new LinkedBlockingQueue<>());
        // grpc-java holds back the headers of a unary call until it has the message.
        MethodDescriptor<?, ?> streaming = rpc.method().toBuilder()
                .setType(MethodDescriptor.MethodType.CLIENT_STREAMING)
                .build();
        Consumer<Message> send = startGrpc(streaming, header, responses);
        return () -> {
            send.accept(parse(rpc, request));
            return responses.next();
        };
    }

    /** Opens a gRPC stream, and returns a function that sends a request and waits for the next response. */
    UnaryOperator<String> stream(Rpc rpc, String... header) {
        Responses responses = new Responses(new LinkedBlockingQueue<>());
        Consumer<Message> send = startGrpc(rpc.method(), header, responses);
        return request -> {
            send.accept(parse(rpc, request));
            return responses.next();
        };
    }

    String call(Transport transport, Rpc rpc, String request, String... header) {
        return start(transport, rpc, request, header).next();
    }

    /** Returns the status and the body of a GET request. */
    String get(String path, String... header) throws IOException, InterruptedException {
        HttpRequest.Builder get =
                HttpRequest.newBuilder(URI.create("https://" + endpoint + path)).timeout(TIMEOUT);
        HttpResponse<String> response = http.send(
                (header.length == 0 ? get : get.headers(header)).build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    /** Returns the action that sends the request. */
    @SuppressWarnings("unchecked") // the request was parsed for this method
    private <Q, R> Consumer<Message> startGrpc(MethodDescriptor<Q, R> method, String[] header, Responses responses) {
        Metadata metadata = new Metadata();
        if (header.length > 0) {
            metadata.put(Metadata.Key.of(header[0], Metadata.ASCII_STRING_MARSHALLER), header[1]);
        }
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R response) {
                        responses.lines().add(json(response));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        responses.lines().add("ended: " + status);
                    }
                },
                metadata);
        call.request(Integer.MAX_VALUE);
        return request -> {
            call.sendMessage((Q) request);
            if (method.getType() != MethodDescriptor.MethodType.BIDI_STREAMING) {
                call.halfClose();
            }
        };
    }

    private static Message parse(Rpc rpc, String text) {
        Message prototype = (Message)
                ((MethodDescriptor.PrototypeMarshaller<?>) rpc.method().getRequestMarshaller()).getMessagePrototype();
        Message.Builder builder = prototype.newBuilderForType();
        try {
            TextFormat.merge(text, builder);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(text, e);
        }
        return builder.build();
    }

    private static String json(Object message) {
        try {
            return MAPPER.writeValueAsString(plain(message));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Object plain(Object value) {
        return switch (value) {
            case Message message -> {
                Map<String, Object> fields = new LinkedHashMap<>();
                message.getAllFields().forEach((field, content) -> fields.put(field.getName(), plain(content)));
                yield fields;
            }
            case List<?> list -> list.stream().map(TlsCaller::plain).toList();
            case ByteString bytes -> Base64.getEncoder().encodeToString(bytes.toByteArray());
            default -> value instanceof Long || value instanceof EnumValueDescriptor ? value.toString() : value;
        };
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
