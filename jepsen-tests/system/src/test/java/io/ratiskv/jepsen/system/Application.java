package io.ratiskv.jepsen.system;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The services, their databases and their load, as the operator and the judge see them. One thread calls all methods.
 * Any of them may throw a {@link Finding}. After damage that no remedy repairs, the run closes the application and the
 * cluster, and creates both again.
 */
interface Application extends AutoCloseable {
    /** Creates an application that is not started yet. */
    interface Factory {
        Application create(Cluster cluster, Path directory, Journal journal);
    }

    /**
     * A business invariant that does not hold.
     *
     * @param invariant a constant name, such as "each paid order ships once"
     */
    record Violation(String invariant, String evidence) {}

    /**
     * Creates the databases and users, and starts the services with the cluster's release, and then the load. One
     * service logs in with a token.
     */
    void start();

    /** Returns the procedures that stop and start services. It is called before {@link #start}. */
    List<Procedure> deployments();

    /** Returns the procedures that change the schemas. It is called before {@link #start}. */
    List<Procedure> migrations();

    /** Redeploys the services with the libraries of this release, as the upgrade notes say. */
    void upgrade(Release release);

    /** Returns the URL of each process's Prometheus metrics by its name. They stay the same after {@link #start}. */
    Map<String, String> metrics();

    /** Returns the jobs and services whose own state is red now, each with its message. */
    List<String> red();

    /**
     * Checks the invariants by independent SQL. The judge repeats the call with the same time until the result is
     * empty, so lag needs no allowance. Losses that the runbook admits are not violations.
     *
     * @param time work that was acknowledged before it must be complete, and new work must have succeeded after it
     */
    List<Violation> violations(Instant time);

    /**
     * Applies the remedy that a red message prints, if it concerns the application, and nothing else.
     *
     * @param message from {@link #red}, {@code kvctl doctor} or an alert
     * @return whether it did anything
     */
    boolean remedy(String message);

    /** Stops the services of a cluster that is lost: step 1 of "After a restore". */
    void stopForRestore();

    /**
     * Starts and reconnects the services: steps 3 to 5 of "After a restore", during which the cluster is paused.
     *
     * @param restored the store has every write that was acknowledged before this time, and may lack any later one
     */
    void reconnect(Instant restored);

    /** Takes step 7 of "After a restore", once the restore is accepted. */
    void finishRestore();

    @Override
    void close();
}
