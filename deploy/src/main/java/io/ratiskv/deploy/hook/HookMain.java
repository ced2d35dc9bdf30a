package io.ratiskv.deploy.hook;

import io.ratiskv.deploy.PodProblems;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * The entry point of the chart's Jobs. It exits with 1 if it refuses a change or gives up, and with 2 on an invalid
 * command or environment.
 *
 * <pre>
 * prepare                before an upgrade or a rollback: {@link Preparation}
 * roll-out               after an installation, an upgrade or a rollback: {@link RollOut}
 * roll-out-applied JOB   in place of both, in manifests that are applied without hooks: {@link AppliedRollOut}
 * users NAME...          creates the users of the chart's own clients
 * test                   for helm test: {@link ClusterCheck}
 * idle                   keeps the toolbox running
 * </pre>
 */
public final class HookMain {
    private static final int FAILED = 1;
    private static final int BAD_USAGE = 2;

    /** Long enough for an election, and within Helm's default timeout. */
    private static final Duration TEST_TIMEOUT = Duration.ofMinutes(1);

    /** The Job's deadline. Its log is deleted when it ends. */
    private static final Duration APPLIED_TIMEOUT = Duration.ofDays(1);

    private static final Path CERTIFICATES = Path.of("/etc/ratis-kv/tls");

    private HookMain() {}

    public static void main(String[] args) throws InterruptedException {
        try {
            System.exit(run(List.of(args)));
        } catch (PodProblems e) {
            System.err.println(e.getMessage());
            System.exit(BAD_USAGE);
        } catch (HookFailure | IOException e) {
            System.err.println("failed: " + e.getMessage());
            System.exit(FAILED);
        }
    }

    private static int run(List<String> args) throws HookFailure, IOException, InterruptedException {
        String command = args.isEmpty() ? "" : args.get(0);
        if (command.equals("idle")) {
            new CountDownLatch(1).await();
        }
        Release release = Release.from(System.getenv());
        Poller poller = Poller.inRealTime(release.timeout(), System.out::println);
        Cluster.Connector clusters = usesTls -> ConnectedCluster.of(release, usesTls ? CERTIFICATES : null);
        switch (command) {
            case "prepare" -> new Preparation(release, KubernetesApi.inPod(release), clusters, poller).run();
            case "roll-out" -> new RollOut(release, KubernetesApi.inPod(release), clusters, poller).run();
            case "roll-out-applied" -> {
                if (args.size() != 2) {
                    return usage();
                }
                Poller patient = Poller.inRealTime(APPLIED_TIMEOUT, System.out::println);
                new AppliedRollOut(args.get(1), release, KubernetesApi.inPod(release), clusters, patient).run();
            }
            case "users" -> poller.repeat(() -> createUsers(args.subList(1, args.size()), clusters, poller));
            case "test" ->
                new ClusterCheck(release, clusters, Poller.inRealTime(TEST_TIMEOUT, System.out::println)).run();
            default -> {
                return usage();
            }
        }
        return 0;
    }

    private static int usage() {
        System.err.println("usage: HookMain prepare | roll-out | roll-out-applied JOB | users NAME... | test | idle");
        return BAD_USAGE;
    }

    private static Poller.Outcome createUsers(List<String> names, Cluster.Connector clusters, Poller poller) {
        try (Cluster cluster = clusters.connect(true)) {
            for (String name : names) {
                poller.progress(cluster.createUser(name) ? "created the user " + name : "the user " + name + " exists");
            }
            return Poller.Outcome.DONE;
        }
    }
}
