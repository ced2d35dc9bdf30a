package io.ratiskv.cli.archive;

import static io.ratiskv.testing.Timeouts.TIMEOUT;

import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.RequiredTools;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs SeaweedFS, a real S3-compatible server, on loopback ports. It has one empty bucket and requires credentials. */
public final class S3Server implements AutoCloseable {
    private static final String BUCKET = "backups";
    private static final String ACCESS_KEY = "archiver";
    private static final String SECRET_KEY = "secret/of+the-archiver";
    private static final List<String> SERVICES = List.of("master", "volume", "filer", "s3");

    private final Process process;
    private final Path log;

    /** The HTTP and the gRPC port of each service. */
    private final List<Integer> ports = FreePorts.free(2 * SERVICES.size());

    private final Thread atExit;

    /** Skips the test if {@code weed} is not on the {@code PATH}; with {@code CI} set, fails it. */
    public static S3Server start(Path directory) throws IOException, InterruptedException {
        Optional<Path> program = Stream.of(
                        System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(entry -> Path.of(entry, "weed").toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst();
        RequiredTools.require(
                program.isPresent(), "there is no weed on the PATH; conda-forge has it in the package seaweedfs");
        S3Server server = new S3Server(
                program.orElseThrow(), Files.createDirectories(directory).toAbsolutePath());
        try {
            server.awaitBucket();
            return server;
        } catch (IOException | InterruptedException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    private S3Server(Path program, Path directory) throws IOException {
        // Not an administrator, for whom an upload would create a missing bucket.
        Path users = Files.writeString(directory.resolve("users.json"), """
                {"identities": [{"name": "archiver", "actions": ["Read", "Write", "List"],
                  "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
                """.formatted(ACCESS_KEY, SECRET_KEY));
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "-logtostderr=true",
                "server",
                "-dir=" + directory,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                // Elects its only master within a second.
                "-master.raftHashicorp",
                "-master.electionTimeout=500ms",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=32",
                "-volume.minFreeSpace=0",
                "-filer",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=" + users,
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0"));
        for (String service : SERVICES) {
            command.add("-" + service + ".port=" + port(service));
            command.add("-" + service + ".port.grpc=" + grpcPort(service));
        }
        log = directory.resolve("weed.log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        // It would read the developer's AWS credentials and SeaweedFS settings.
        builder.environment().clear();
        builder.environment().put("HOME", directory.toString());
        process = builder.start();
        atExit = new Thread(process::destroyForcibly, "weed-at-exit");
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    private int port(String service) {
        return ports.get(2 * SERVICES.indexOf(service));
    }

    private int grpcPort(String service) {
        return ports.get(2 * SERVICES.indexOf(service) + 1);
    }

    private void awaitBucket() throws IOException, InterruptedException {
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        HttpRequest createBucket = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port("filer") + "/buckets/" + BUCKET + "/"))
                .timeout(Duration.ofSeconds(10))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        ArchiveTarget target = new S3Target(
                url(),
                environment(),
                new S3Target.Limits(Duration.ofSeconds(30), Duration.ofMillis(50), Duration.ZERO, 2),
                note -> {});
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                http.send(createBucket, HttpResponse.BodyHandlers.discarding());
                target.create("ready", new byte[4096]);
                target.delete("ready");
                return;
            } catch (IOException notReady) {
                if (process.waitFor(100, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
                    throw new IOException("SeaweedFS did not start:\n" + Files.readString(log), notReady);
                }
            }
        }
    }

    /** The bucket, to which a test may append a slash and a prefix. */
    public String url() {
        return "s3://" + BUCKET;
    }

    /** The endpoint, region and credentials. The endpoint is in the variable that overrides any other. */
    public Map<String, String> environment() {
        return Map.of(
                "AWS_ENDPOINT_URL_S3",
                "http://127.0.0.1:" + port("s3"),
                "AWS_REGION",
                "us-east-1",
                "AWS_ACCESS_KEY_ID",
                ACCESS_KEY,
                "AWS_SECRET_ACCESS_KEY",
                SECRET_KEY,
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "AWS_SESSION_TOKEN",
                "");
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly()
                .onExit()
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        Runtime.getRuntime().removeShutdownHook(atExit);
        for (String service : SERVICES) {
            // No option moves these sockets.
            Files.deleteIfExists(Path.of("/tmp/seaweedfs-" + service + "-grpc-" + grpcPort(service) + ".sock"));
        }
    }
}
