package io.ratiskv.jepsen.system;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Does with {@code kvctl} what messages and the manual tell the shop's operator to do for jobs, sagas and branches. */
final class Remedies {
    private static final Pattern SYNC_COMMAND = Pattern.compile("'kvctl (sync (?:resume|repair) FILE [^']+)'");

    private final Cluster cluster;
    private final Path syncFile;
    private final Database orders;
    private final Database billing;
    private final Map<String, Instant> lastRuns = new HashMap<>();

    Remedies(Cluster cluster, Path syncFile, Database orders, Database billing) {
        this.cluster = cluster;
        this.syncFile = syncFile;
        this.orders = orders;
        this.billing = billing;
    }

    /** See {@link Application#remedy}. A command may fail because the message is out of date; the judge looks again. */
    boolean apply(String message) {
        Matcher command = SYNC_COMMAND.matcher(message);
        if (command.find()) {
            // The job, doctor and the other jobs of a set all print the same remedy.
            Instant now = Instant.now();
            if (lastRuns.getOrDefault(command.group(1), Instant.MIN).isAfter(now.minusSeconds(10))) {
                return false;
            }
            lastRuns.put(command.group(1), now);
            List<String> words = new ArrayList<>(List.of(command.group(1).split(" ")));
            words.set(words.indexOf("FILE"), syncFile.toString());
            return succeeds(words.toArray(String[]::new));
        }
        return message.matches("(?is)(?=.*saga)(?=.*stuck).*") && resolveStuckSagas();
    }

    /** Checks the service of each stuck saga's pivot: continues the saga if that has taken effect, or else undoes it. */
    private boolean resolveStuckSagas() {
        boolean hasActed = false;
        for (JsonNode saga : rows("saga", List.of("saga", "list"))) {
            if (!saga.path("phase").asString().equals("stuck")) {
                continue;
            }
            String id = saga.path("saga").asString();
            boolean isPaid = !billing.rows(
                            "SELECT 1 FROM payments WHERE order_id = " + order(id) + " HAVING SUM(amount) > 0")
                    .isEmpty();
            if (!isPaid) {
                // A saga that is stuck in an undo can only be retried.
                hasActed |= succeeds("saga", "compensate", id) || succeeds("saga", "retry", id);
            } else if (saga.path("at").asString().contains("approved")) {
                hasActed |= succeeds("saga", "signal", id, "approved", "yes");
            } else {
                hasActed |= succeeds("saga", "retry", id);
            }
        }
        return hasActed;
    }

    /**
     * Finishes the branches that a restore has left in doubt. It commits those of the transactions that have committed
     * in a database or were reported as committed, and rolls back the others.
     */
    void finishBranches(Set<String> reportedCommits) {
        List<String> command = withDatabases("tx", "recover");
        for (JsonNode branch : rows("branch", command)) {
            if (branch.path("state").asString().equals("other cluster")
                    && (reportedCommits.contains(branch.path("transaction").asString())
                            || branch.path("detail").asString().contains("has committed in database"))) {
                command.addAll(List.of("--commit", branch.path("branch").asString()));
            }
        }
        command.add("--roll-back-uncommitted");
        Await.until("kvctl tx recover to exit with code 0", () -> succeeds(command.toArray(String[]::new)));
    }

    /** Sends the approvals again for which sagas wait after a restore. */
    void repeatSignals() {
        Map<Integer, String> approved = orders.byId("SELECT id, state FROM orders WHERE approved = 1");
        for (JsonNode saga : rows("saga", List.of("saga", "list"))) {
            String id = saga.path("saga").asString();
            if (saga.path("at").asString().matches(".*(reserve|approved).*") && approved.containsKey(order(id))) {
                // A saga that is being undone refuses the signal.
                cluster.kvctl().attempt("saga", "signal", id, "approved", "yes");
            }
        }
    }

    private static int order(String saga) {
        return Integer.parseInt(saga.substring("order-".length()));
    }

    /** Returns the steps of {@code kvctl saga traces} with this finding. */
    List<JsonNode> traces(String finding) {
        return rows("finding", withDatabases("saga", "traces")).stream()
                .filter(trace -> trace.path("finding").asString().matches(finding))
                .toList();
    }

    private List<String> withDatabases(String... command) {
        List<String> words = new ArrayList<>(List.of(command));
        for (Database database : List.of(orders, billing)) {
            words.addAll(List.of("--database", database.name() + "=" + database.url() + "?user=" + database.name()));
        }
        return words;
    }

    /** Returns the objects with this field in the output of a command whose exit code 1 means that it lists some. */
    private List<JsonNode> rows(String field, List<String> command) {
        List<String> words = new ArrayList<>(command);
        words.addAll(List.of("-o", "json"));
        Kvctl.Result result = cluster.kvctl().attempt(words.toArray(String[]::new));
        if (result.code() > 1) {
            throw new Finding("kvctl " + String.join(" ", command) + " failed: " + result.text());
        }
        return JsonMapper.shared().readTree(result.out()).findParents(field);
    }

    private boolean succeeds(String... command) {
        return cluster.kvctl().attempt(command).code() == 0;
    }
}
