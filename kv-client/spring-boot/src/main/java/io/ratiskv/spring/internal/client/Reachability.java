package io.ratiskv.spring.internal.client;

import io.ratiskv.client.AsyncKvClient;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.ProtocolMismatchException;
import io.ratiskv.client.TlsException;
import io.ratiskv.client.WrongClusterException;
import io.ratiskv.client.internal.support.Refusals;
import io.ratiskv.spring.KvProperties;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * Checks whether the cluster is available to this application: the leader responds, and the client is authenticated.
 */
public final class Reachability {
    /** Longer than a leader election takes. */
    public static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);

    private static final String START =
            "Start the cluster ('kvctl status' shows its members), or correct ratis-kv.endpoints";

    private Reachability() {}

    /**
     * The reason why the cluster is not available.
     *
     * @param remedy a sentence without its final period, so that the caller can extend it
     */
    record Problem(String sentence, String remedy, @Nullable Throwable cause) {
        /** Whether the cluster does not respond, as opposed to rejecting this client. */
        boolean isOutage() {
            return remedy.equals(START);
        }
    }

    /** An application that works without the cluster, and would start anyway, does not wait for the whole deadline. */
    static Duration startupTimeout(KvProperties properties) {
        return properties.requiresCluster() || properties.ifUnreachable() == KvProperties.Unreachable.FAIL
                ? properties.deadline()
                : Collections.min(List.of(properties.deadline(), ELECTION_TIMEOUT));
    }

    static Optional<Problem> problem(KvClient db, Duration timeout) {
        // This linearizable read needs no grant, and no rate quota counts it.
        // It blocks until its deadline, which may be longer than the timeout.
        FutureTask<?> probe = new FutureTask<>(() -> db.accessControl().status());
        Thread probing = new Thread(probe, "kv-probe");
        probing.setDaemon(true);
        probing.start();
        Optional<Problem> problem = await(probe, timeout);
        // A call reports a failing token supplier only at its deadline.
        if (problem.isPresent()
                && problem.get().cause() instanceof TimeoutException
                && db.async().withDeadline(Duration.ofMillis(1)) instanceof AsyncKvClient expiring) {
            return await(expiring.leases().timeToLive(Long.MAX_VALUE, false), timeout)
                    .filter(expired -> Refusals.isOfTokenSupplier(expired.cause()))
                    .or(() -> problem);
        }
        return problem;
    }

    private static Optional<Problem> await(Future<?> probe, Duration timeout) {
        try {
            probe.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return Optional.empty();
        } catch (ExecutionException failure) {
            return problem(failure.getCause());
        } catch (TimeoutException timedOut) {
            return Optional.of(
                    new Problem("no member responded within " + timeout.toMillis() + " ms", START, timedOut));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of(new Problem("interrupted", START, e));
        }
    }

    /** Returns the problem of each client that has one, by bean name, for the health indicator. */
    public static Map<String, String> problems(ListableBeanFactory beans, Duration timeout) {
        Map<String, String> found = new TreeMap<>();
        // Prototypes are excluded, because each health check would create a client.
        beans.getBeansOfType(KvClient.class, false, true)
                .forEach((bean, client) ->
                        problem(client, timeout).ifPresent(problem -> found.put(bean, problem.sentence())));
        return found;
    }

    private static Optional<Problem> problem(@Nullable Throwable cause) {
        if (cause instanceof LeaseNotFoundException) {
            return Optional.empty();
        }
        String sentence = String.valueOf(cause instanceof KvException ? cause.getMessage() : cause);
        return Optional.of(new Problem(sentence, remedy(cause), cause));
    }

    private static String remedy(@Nullable Throwable cause) {
        if (cause instanceof WrongClusterException) {
            return "Correct ratis-kv.cluster-id or ratis-kv.endpoints";
        } else if (cause instanceof TlsException) {
            return "Correct ratis-kv.certificates or ratis-kv.authorities";
        } else if (cause instanceof ProtocolMismatchException) {
            return "Upgrade the members or this application, whichever is older, or, if the members require"
                    + " TLS, set ratis-kv.certificates or ratis-kv.authorities";
        } else if (Refusals.isOfTokenSupplier(cause)) {
            return "Check the token's supplier and its identity provider";
        } else if (cause instanceof PermissionDeniedException) {
            return "Correct ratis-kv.user and ratis-kv.password, ratis-kv.token-file, or ratis-kv.certificates";
        }
        return START;
    }
}
