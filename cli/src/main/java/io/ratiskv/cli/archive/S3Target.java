package io.ratiskv.cli.archive;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.Credentials;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * Stores an archive in a bucket of S3 or a compatible store, which must support {@code If-None-Match} on uploads. It
 * contacts only the bucket's endpoint: it follows no redirect and asks no metadata service for credentials.
 */
public final class S3Target implements ArchiveTarget {
    private static final Pattern LOCATION = Pattern.compile("s3://([A-Za-z0-9][A-Za-z0-9._-]*)(?:/(\\P{Cntrl}*?))?/*");
    private static final int ATTEMPTS_MAX = 4;
    private static final int MESSAGE_CHARS_MAX = 400;

    /**
     * @param stallMax how long a request may transfer nothing
     * @param backoff the pause before the first retry, which then doubles
     * @param pageKeys the size of a page of a listing
     */
    record Limits(Duration stallMax, Duration backoff, int pageKeys) {
        static final Limits DEFAULT = new Limits(Duration.ofSeconds(30), Duration.ofMillis(250), 1_000);
    }

    private final String location;
    private final String prefix;
    private final String region;
    private final String bucketUrl;
    private final S3Credentials credentials;
    private final S3Transport transport;
    private final Limits limits;

    /**
     * Checks the configuration without sending a request.
     *
     * @param url {@code s3://BUCKET[/PREFIX]}; the prefix is literal, not percent-encoded
     * @throws IllegalArgumentException with a message for the user
     */
    public static S3Target of(String url, Map<String, String> environment) {
        return new S3Target(url, environment, Limits.DEFAULT);
    }

    S3Target(String url, Map<String, String> environment, Limits limits) {
        Matcher parts = LOCATION.matcher(url);
        if (!parts.matches()) {
            // Not quoted, because some tools accept credentials in such a URL.
            throw new IllegalArgumentException("an S3 target must have the form s3://BUCKET or s3://BUCKET/PREFIX");
        }
        String path = Objects.requireNonNullElse(parts.group(2), "");
        if (!path.isEmpty() && !isPortable(path)) {
            throw new IllegalArgumentException("the prefix of " + url + " must not have an empty, '.' or '..' part");
        }
        Map<String, String> variables = new HashMap<>();
        environment.forEach((name, value) -> {
            if (!value.isBlank()) {
                variables.put(name, value.strip());
            }
        });
        this.location = url;
        this.prefix = path.isEmpty() ? "" : path + "/";
        this.region = variables.getOrDefault("AWS_REGION", variables.getOrDefault("AWS_DEFAULT_REGION", "us-east-1"));
        if (!region.matches("[A-Za-z0-9_-]+")) {
            throw new IllegalArgumentException(
                    "'" + region + "' is not a region; set AWS_REGION to one like eu-west-1");
        }
        String endpoint = variables.getOrDefault("AWS_ENDPOINT_URL_S3", variables.get("AWS_ENDPOINT_URL"));
        this.bucketUrl = bucketUrl(parts.group(1), region, endpoint);
        this.credentials = S3Credentials.of(variables);
        this.transport = new S3Transport(variables.get("AWS_CA_BUNDLE"), limits.stallMax());
        this.limits = limits;
    }

    /** Servers and proxies normalize other paths, so that objects would not be listed under their names. */
    private static boolean isPortable(String path) {
        String enclosed = "/" + path + "/";
        return !enclosed.contains("//") && !enclosed.contains("/./") && !enclosed.contains("/../");
    }

    /** Returns the URL of a bucket, without a final slash. */
    static String bucketUrl(String bucket, String region, @Nullable String endpoint) {
        if (endpoint == null) {
            String host = "s3." + region + (region.startsWith("cn-") ? ".amazonaws.com.cn" : ".amazonaws.com");
            // The wildcard certificate does not cover a name with dots.
            return "https://" + (bucket.matches("[a-z0-9-]+") ? bucket + "." + host : host + "/" + bucket);
        }
        String problem = "AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL must have the form https://HOST[:PORT] or "
                + "http://HOST[:PORT]";
        URI uri;
        try {
            uri = new URI(endpoint);
        } catch (URISyntaxException e) {
            // Without the cause, which quotes the value with any password in it.
            throw new IllegalArgumentException(problem + ": " + e.getReason());
        }
        boolean isSecure = "https".equals(uri.getScheme());
        if (!(isSecure || "http".equals(uri.getScheme()))
                || uri.getHost() == null
                || uri.getPort() > 65_535
                || uri.getRawUserInfo() != null
                || uri.getRawQuery() != null
                || uri.getRawFragment() != null) {
            throw new IllegalArgumentException(problem);
        }
        // The library would sign a default port, which the JDK omits from the Host header.
        String port = uri.getPort() < 0 || uri.getPort() == (isSecure ? 443 : 80) ? "" : ":" + uri.getPort();
        return uri.getScheme() + "://" + uri.getHost() + port + uri.getRawPath().replaceAll("/+$", "") + "/" + bucket;
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        try {
            Reply reply;
            try {
                reply = call(client -> object(client, name)
                        .method(HttpMethod.PUT)
                        .header("If-None-Match", "*")
                        .header("Content-Type", "application/octet-stream")
                        .requestBody(content));
            } catch (IOException unanswered) {
                // A store may answer 412 and close the connection during the upload, which loses the response.
                if (isKnownToExist(name, unanswered)) {
                    return false;
                }
                throw unanswered;
            }
            if (reply.status() == 412) {
                return false;
            }
            reply.requireSuccess();
            return true;
        } catch (IOException e) {
            throw failure("write", name, e);
        }
    }

    private boolean isKnownToExist(String name, IOException earlier) {
        try {
            return !Thread.currentThread().isInterrupted()
                    && send(client -> object(client, name).method(HttpMethod.HEAD))
                                    .status()
                            == 200;
        } catch (IOException e) {
            earlier.addSuppressed(e);
            return false;
        }
    }

    @Override
    public Optional<byte[]> read(String name) throws IOException {
        try {
            Reply reply = call(client -> object(client, name));
            if (reply.isNoSuchKey()) {
                return Optional.empty();
            }
            reply.requireSuccess();
            return Optional.of(reply.response.body());
        } catch (IOException e) {
            throw failure("read", name, e);
        }
    }

    @Override
    public List<String> list(String folder, String after) throws IOException {
        SortedSet<String> names = new TreeSet<>();
        Set<String> tokens = new HashSet<>();
        try {
            String token = "";
            while (true) {
                Element page = page(folder, after, token);
                for (String key : texts(page, "Key")) {
                    if (!key.startsWith(prefix + folder)) {
                        throw new IOException("the store listed an object outside the requested prefix");
                    }
                    String name = key.substring(prefix.length());
                    // Consoles create an empty object for each folder.
                    if (!name.endsWith("/") && name.compareTo(after) > 0) {
                        names.add(name);
                    }
                }
                if (!text(page, "IsTruncated").equals("true")) {
                    return List.copyOf(names);
                }
                token = text(page, "NextContinuationToken");
                if (token.isEmpty() || !tokens.add(token)) {
                    throw new IOException("the store returned a partial listing without a new continuation token");
                }
            }
        } catch (IOException e) {
            throw failure("list", folder, e);
        }
    }

    private Element page(String folder, String after, String token) throws IOException {
        Reply reply = call(client -> {
            Request request = client.url(URI.create(bucketUrl).getRawPath().isEmpty() ? bucketUrl + "/" : bucketUrl)
                    .query("list-type", "2")
                    .query("prefix", prefix + folder)
                    .query("max-keys", Integer.toString(limits.pageKeys()));
            if (!token.isEmpty()) {
                return request.query("continuation-token", token);
            }
            return after.startsWith(folder) ? request.query("start-after", prefix + after) : request;
        });
        reply.requireSuccess();
        return xml(reply.response.body(), "ListBucketResult")
                .orElseThrow(() -> new IOException("the response is not an S3 listing; check the endpoint"));
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            Reply reply = call(client -> object(client, name).method(HttpMethod.DELETE));
            if (!reply.isNoSuchKey()) {
                reply.requireSuccess();
            }
        } catch (IOException e) {
            throw failure("delete", name, e);
        }
    }

    /** The library encodes each part of the key. */
    private Request object(Client client, String name) {
        return client.path(prefix + name);
    }

    /** Retries transient failures. All requests are idempotent. */
    private Reply call(Function<Client, Request> request) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                Reply reply = send(request);
                if (!reply.isTransient() || attempt == ATTEMPTS_MAX) {
                    return reply;
                }
            } catch (IOException e) {
                if (attempt == ATTEMPTS_MAX || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
            try {
                Thread.sleep(limits.backoff().toMillis() << (attempt - 1));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
        }
    }

    private Reply send(Function<Client, Request> request) throws IOException {
        Credentials keys = credentials.current();
        AtomicReference<HttpResponse<byte[]>> response = new AtomicReference<>();
        Client client = Client.s3()
                .region(region)
                .credentials(keys)
                .baseUrlFactory((service, ignoredRegion) -> bucketUrl)
                .retryMaxAttempts(1)
                .retryException(failure -> false)
                .httpClient((url, method, headers, body, connectMs, readMs) -> {
                    // The body bypasses the library, which would copy it twice.
                    response.set(transport.send(url, method, headers, body));
                    return new ResponseInputStream(() -> {}, 200, Map.of(), InputStream.nullInputStream());
                })
                .build();
        try {
            request.apply(client).responseInputStream().close();
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        }
        return new Reply(Objects.requireNonNull(response.get()), keys);
    }

    /** A complete response, and its meaning. */
    private final class Reply {
        private final HttpResponse<byte[]> response;
        private final Credentials keys;
        private final Optional<Element> error;
        private final String code;

        Reply(HttpResponse<byte[]> response, Credentials keys) {
            this.response = response;
            this.keys = keys;
            this.error = response.statusCode() < 300 ? Optional.empty() : xml(response.body(), "Error");
            this.code = detail("Code");
        }

        int status() {
            return response.statusCode();
        }

        /** A missing bucket or a wrong endpoint also yields 404. */
        boolean isNoSuchKey() {
            return status() == 404 && code.equals("NoSuchKey");
        }

        /** 409 reports a concurrent request for the same name, which may still fail: the name need not be taken. */
        boolean isTransient() {
            return (status() >= 500 && status() != 501)
                    || status() == 408
                    || status() == 409
                    || status() == 429
                    || code.equals("RequestTimeout");
        }

        void requireSuccess() throws IOException {
            if (status() == 200 || status() == 204) {
                return;
            }
            String message = detail("Message");
            String report = "HTTP " + status() + (code.isEmpty() ? "" : " " + code)
                    + (message.isEmpty() ? "" : " (" + message + ")");
            String advice = advice();
            throw new IOException(printable(report) + (advice.isEmpty() ? "" : "; " + printable(advice)));
        }

        private String advice() {
            String actualRegion =
                    response.headers().firstValue("x-amz-bucket-region").orElse(detail("Region"));
            if (!actualRegion.isEmpty() && !actualRegion.equals(region) && status() <= 400) {
                return "the bucket is not in " + region + "; set AWS_REGION=" + actualRegion;
            }
            if (status() < 400) {
                return "redirects are not followed; check AWS_REGION and the endpoint";
            }
            return switch (code) {
                case "NoSuchBucket" -> "create the bucket first";
                case "RequestTimeTooSkewed" ->
                    "correct this machine's clock; the store's time is "
                            + response.headers().firstValue("Date").orElse("unknown");
                case "ExpiredToken", "InvalidToken" -> "renew the temporary credentials";
                case "InvalidAccessKeyId", "SignatureDoesNotMatch" -> "check the access key ID and the secret key";
                case "NotImplemented" -> "the store must support conditional writes and ListObjectsV2";
                default ->
                    status() == 403
                            ? "check the credentials and their permissions, including s3:ListBucket"
                            : status() == 404 ? "check the endpoint" : "";
            };
        }

        private String detail(String tag) {
            return error.map(root -> text(root, tag)).orElse("");
        }

        /** Some stores quote the request in their messages. */
        private String printable(String text) {
            String safe = text.replace(keys.secretKey(), "***");
            safe = keys.sessionToken().isPresent()
                    ? safe.replace(keys.sessionToken().get(), "***")
                    : safe;
            safe = safe.replaceAll("\\p{Cntrl}+", " ");
            return safe.length() <= MESSAGE_CHARS_MAX ? safe : safe.substring(0, MESSAGE_CHARS_MAX) + "...";
        }
    }

    /** Returns empty if the body is not a document with this root, like the error page of a proxy. */
    private static Optional<Element> xml(byte[] body, String rootTag) {
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            DocumentBuilder parser = factory.newDocumentBuilder();
            // The default handler prints errors.
            parser.setErrorHandler(new DefaultHandler());
            return Optional.of(parser.parse(new ByteArrayInputStream(body)).getDocumentElement())
                    .filter(root -> root.getTagName().equals(rootTag));
        } catch (SAXException | IOException notXml) {
            return Optional.empty();
        } catch (ParserConfigurationException e) {
            throw new IllegalStateException("the JDK's XML parser rejects its own feature", e);
        }
    }

    private static List<String> texts(Element root, String tag) {
        NodeList nodes = root.getElementsByTagName(tag);
        List<String> texts = new ArrayList<>();
        for (int i = 0, count = nodes.getLength(); i < count; i++) {
            texts.add(nodes.item(i).getTextContent());
        }
        return texts;
    }

    private static String text(Element root, String tag) {
        return texts(root, tag).stream().findFirst().orElse("");
    }

    private IOException failure(String verb, String name, IOException cause) {
        String object = location.replaceAll("/+$", "") + "/" + name;
        return new IOException("cannot " + verb + " " + object + ": " + cause.getMessage(), cause);
    }

    @Override
    public String location() {
        return location;
    }

    /** Longer than for a directory, because each piece is a paid request. */
    @Override
    public Duration pieceInterval() {
        return Duration.ofSeconds(5);
    }
}
