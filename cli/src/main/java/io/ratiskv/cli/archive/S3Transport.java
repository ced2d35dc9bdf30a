package io.ratiskv.cli.archive;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests that the S3 library has signed. The library's own transport has no time limit for an upload,
 * follows redirects and accepts a truncated response. This one returns only complete responses, and holds no second
 * copy of a body in memory.
 *
 * <p>Thread-safe.
 */
final class S3Transport {
    /** The largest object takes this long at 150 KB/s. */
    private static final Duration EXCHANGE_MAX = Duration.ofMinutes(15);

    private static final String TOO_LARGE = "the response is larger than any object of an archive";

    private final HttpClient http;
    private final Duration stallMax;

    /**
     * @param authorities a PEM file that replaces the JDK's certificate authorities
     * @param stallMax how long an exchange may transfer nothing
     */
    S3Transport(@Nullable String authorities, Duration stallMax) {
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(stallMax);
        if (authorities != null) {
            builder.sslContext(trusting(Path.of(authorities)));
        }
        this.http = builder.build();
        this.stallMax = stallMax;
    }

    private static SSLContext trusting(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("authority-" + store.size(), authority);
            }
            if (store.size() == 0) {
                throw new CertificateException("it is empty");
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    "AWS_CA_BUNDLE must name a readable file of PEM certificates, but " + file + " is not one", e);
        }
    }

    HttpResponse<byte[]> send(URL url, String method, Map<String, String> headers, byte @Nullable [] body)
            throws IOException {
        Exchange exchange = new Exchange();
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url.toString()))
                .method(method, body == null || body.length == 0 ? BodyPublishers.noBody() : exchange.upload(body));
        headers.forEach((name, value) -> {
            // The JDK sets these two, to the values that were signed.
            if (!name.equalsIgnoreCase("Host") && !name.equalsIgnoreCase("Content-Length")) {
                request.header(name, value);
            }
        });
        CompletableFuture<HttpResponse<byte[]>> pending = http.sendAsync(request.build(), head -> {
            exchange.expect(
                    method.equals("HEAD")
                            ? 0
                            : head.headers().firstValueAsLong("Content-Length").orElse(0));
            return BodySubscribers.fromSubscriber(exchange, Exchange::received);
        });
        try {
            HttpResponse<byte[]> response = await(pending, exchange);
            if (exchange.isTooLarge) {
                throw new IOException(TOO_LARGE);
            }
            return response;
        } catch (ExecutionException e) {
            throw new IOException(describe(url, Objects.requireNonNullElse(e.getCause(), e)), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            // Closes the connection of an unfinished exchange.
            pending.cancel(true);
        }
    }

    private HttpResponse<byte[]> await(CompletableFuture<HttpResponse<byte[]>> pending, Exchange exchange)
            throws IOException, ExecutionException, InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                return pending.get(100, TimeUnit.MILLISECONDS);
            } catch (TimeoutException unfinished) {
                long now = System.nanoTime();
                if (exchange.isTooLarge) {
                    throw new IOException(TOO_LARGE, unfinished);
                }
                if (now - exchange.progressNanos > stallMax.toNanos()) {
                    throw new HttpTimeoutException("timed out: no data transferred for " + stallMax.toSeconds() + " s");
                }
                if (now - start > EXCHANGE_MAX.toNanos()) {
                    throw new HttpTimeoutException("timed out after " + EXCHANGE_MAX.toMinutes() + " minutes");
                }
            }
        }
    }

    private static String describe(URL url, Throwable failure) {
        String server = url.getAuthority();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnresolvedAddressException) {
                return "unknown host " + url.getHost();
            }
            if (cause instanceof SSLHandshakeException && cause.getCause() instanceof CertificateException) {
                return "the certificate of " + server + " is not trusted (" + cause.getMessage()
                        + "); AWS_CA_BUNDLE names the trusted authorities";
            }
        }
        return failure instanceof ConnectException
                ? "cannot connect to " + server
                : "the connection to " + server + " failed: "
                        + Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }

    /** Transfers the bodies of one request and its response, and records when they last made progress. */
    private static final class Exchange implements Flow.Subscriber<List<ByteBuffer>> {
        private volatile long progressNanos = System.nanoTime();
        private volatile boolean isTooLarge;
        private Flow.@Nullable Subscription subscription;
        private byte[] bytes = new byte[0];
        private int length;

        HttpRequest.BodyPublisher upload(byte[] body) {
            return BodyPublishers.fromPublisher(
                    BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body) {
                        @Override
                        public synchronized int read(byte[] into, int offset, int count) {
                            progressNanos = System.nanoTime();
                            return super.read(into, offset, count);
                        }
                    }),
                    body.length);
        }

        void expect(long contentLength) {
            progressNanos = System.nanoTime();
            isTooLarge = contentLength > ArchiveTarget.OBJECT_BYTES_MAX;
            bytes = new byte[isTooLarge ? 0 : (int) Math.max(0, contentLength)];
        }

        @Override
        public void onSubscribe(Flow.Subscription granted) {
            subscription = granted;
            requestMore();
        }

        @Override
        public void onNext(List<ByteBuffer> buffers) {
            progressNanos = System.nanoTime();
            for (ByteBuffer buffer : buffers) {
                int end = length + buffer.remaining();
                if (end > ArchiveTarget.OBJECT_BYTES_MAX) {
                    isTooLarge = true;
                    return;
                }
                if (end > bytes.length) {
                    bytes = Arrays.copyOf(bytes, Math.min(2 * end, ArchiveTarget.OBJECT_BYTES_MAX));
                }
                buffer.get(bytes, length, buffer.remaining());
                length = end;
            }
            requestMore();
        }

        private void requestMore() {
            if (!isTooLarge) {
                Objects.requireNonNull(subscription).request(1);
            }
        }

        @Override
        public void onError(Throwable failure) {
            // The future of the response reports it.
        }

        @Override
        public void onComplete() {}

        byte[] received() {
            return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
        }
    }
}
