package io.ratiskv.deploy;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.client.KvException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;

/**
 * Puts five new keys a second and prints the outcome of each, in a pod of {@code ./check kubernetes}. Usage:
 * {@code SteadyWriter ENDPOINT [DIRECTORY]}. The directory has certificates, or {@code ca.crt} and {@code token}.
 */
final class SteadyWriter {
    /** Long enough for an election on a machine that runs all nodes. */
    private static final Duration DEADLINE = Duration.ofSeconds(60);

    private static final long PAUSE_MILLIS = 200;

    private SteadyWriter() {}

    public static void main(String[] args) throws InterruptedException {
        KvClientBuilder builder = KvClient.builder().endpoints(args[0]).deadline(DEADLINE);
        if (args.length > 1 && Files.exists(Path.of(args[1], "token"))) {
            builder.trust(Path.of(args[1], "ca.crt")).tokenFile(Path.of(args[1], "token"));
        } else if (args.length > 1) {
            builder.certificates(Path.of(args[1]));
        }
        String prefix = "writes/" + UUID.randomUUID() + "/";
        try (KvClient db = builder.build()) {
            for (long i = 0; ; i++) {
                try {
                    db.put(prefix + i, "value");
                    System.out.println("acknowledged " + prefix + i);
                } catch (KvException e) {
                    System.out.println("failed " + prefix + i + ": " + e);
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }
}
