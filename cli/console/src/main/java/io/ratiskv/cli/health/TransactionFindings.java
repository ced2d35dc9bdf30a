package io.ratiskv.cli.health;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.ratiskv.cli.health.Finding.Severity;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.transactions.Namespace;
import io.ratiskv.transactions.TransactionAdmin;
import io.ratiskv.transactions.TransactionAdmin.InDoubt;
import io.ratiskv.transactions.TransactionAdmin.State;
import io.ratiskv.transactions.TransactionAdmin.Unfinished;
import io.ratiskv.transactions.saga.SagaStatus;
import io.ratiskv.transactions.saga.Sagas;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * Finds database transactions and sagas that will not finish without an operator. Each finding gives the reason and the
 * command that resolves it.
 */
public final class TransactionFindings {
    /** Matches the alert RatisKvTransactionUnfinished. */
    static final Duration UNFINISHED = Duration.ofMinutes(1);

    private final List<Finding> findings = new ArrayList<>();

    private final Namespace namespace;

    /** The namespace option to append to each suggested command. */
    private final String option;

    private TransactionFindings(Namespace namespace) {
        this.namespace = namespace;
        this.option = namespace.isDefault() ? "" : " --namespace " + namespace.name();
    }

    /**
     * Examines all namespaces, which requires a leader. If the cluster does not respond or denies access, that is
     * reported as a finding.
     */
    public static List<Finding> ask(KvClient db) {
        try {
            return examine(db);
        } catch (KvException e) {
            return List.of(notExamined(e));
        }
    }

    /**
     * Examines all namespaces.
     *
     * @throws KvException if the cluster does not respond or denies access to the default namespace
     */
    private static List<Finding> examine(KvClient db) {
        List<Finding> all = new ArrayList<>(examine(db, Namespace.DEFAULT));
        try {
            Namespace.Found found = Namespace.find(db);
            found.namespaces().forEach(namespace -> all.addAll(examine(db, namespace)));
            if (!found.isComplete()) {
                all.add(new Finding(
                        Severity.NOTE,
                        "",
                        "transactions and sagas were examined in only the first "
                                + found.namespaces().size() + " named namespaces, although more keys begin with 'tx-'",
                        "examine any others with 'kvctl tx list' and 'kvctl saga list', and the option --namespace"));
            }
        } catch (PermissionDeniedException denied) {
            all.add(new Finding(
                    Severity.NOTE,
                    "",
                    "transactions and sagas in named namespaces were not examined: " + denied.getMessage(),
                    "this requires 'read' on the prefix 'tx-'"));
        }
        return all;
    }

    private static List<Finding> examine(KvClient db, Namespace namespace) {
        try (Sagas sagas = Sagas.of(db, namespace)) {
            TransactionAdmin admin = TransactionAdmin.of(db, namespace);
            List<Finding> all = inDoubt(namespace, admin.inDoubt());
            all.addAll(of(namespace, admin.unfinished(), sagas.stuck(), sagas.withoutRunner(), Instant.now()));
            return all;
        }
    }

    private static List<Finding> inDoubt(Namespace namespace, List<InDoubt> branches) {
        TransactionFindings found = new TransactionFindings(namespace);
        branches.stream()
                .collect(groupingBy(InDoubt::database, TreeMap::new, toList()))
                .forEach((database, entries) -> found.found(
                        Severity.CRITICAL,
                        "database " + database + " holds the locks of " + entries.size() + " branches in doubt, the"
                                + " first of transaction " + entries.get(0).id() + ": a restore may have lost their"
                                + " decisions, or their cluster has not finished them",
                        "run 'kvctl tx recover" + found.option + "' with every database; it says what to do"));
        return found.findings;
    }

    /** The finding for a failure of {@link #examine}. */
    private static Finding notExamined(KvException failure) {
        return new Finding(
                Severity.NOTE,
                "",
                "transactions and sagas were not examined: " + failure.getMessage(),
                "if access was denied, run doctor as a user who may read 'tx/' and see the queues 'saga.'");
    }

    /**
     * Returns the findings for one namespace.
     *
     * @param withoutRunner saga definitions that no process runs
     */
    static List<Finding> of(
            Namespace namespace,
            List<Unfinished> transactions,
            List<SagaStatus> stuck,
            List<String> withoutRunner,
            Instant now) {
        TransactionFindings found = new TransactionFindings(namespace);
        transactions.stream()
                .filter(entry -> entry.state() == State.DAMAGED)
                .collect(groupingBy(Unfinished::database, TreeMap::new, toList()))
                .forEach(found::damaged);
        transactions.stream()
                .filter(entry -> entry.state() != State.DAMAGED
                        && entry.since().plus(UNFINISHED).isBefore(now))
                .collect(groupingBy(Unfinished::database, TreeMap::new, toList()))
                .forEach((database, entries) -> found.unfinished(database, entries, now));
        stuck.stream()
                .collect(groupingBy(saga -> saga.saga() + " " + saga.version(), TreeMap::new, toList()))
                .forEach(found::stuck);
        withoutRunner.forEach(found::unattended);
        return found.findings;
    }

    private void damaged(String database, List<Unfinished> entries) {
        String first = entries.get(0).id();
        found(
                Severity.CRITICAL,
                "database " + database + " contradicts the decision of " + entries.size() + " transactions, the first "
                        + first + ": their branches were completed manually, or lost in a failover or restore",
                "'kvctl tx show " + first + "" + option
                        + "' shows the decision: repair the data, then run 'kvctl tx settle " + first + "" + option
                        + "'; 'kvctl tx list" + option + "' lists all of them");
    }

    private void unfinished(String database, List<Unfinished> entries, Instant now) {
        Unfinished oldest =
                entries.stream().min(Comparator.comparing(Unfinished::since)).orElseThrow();
        found(
                Severity.WARNING,
                "database " + database + " has not finished " + entries.size()
                        + " decided transactions and still holds their locks; the oldest, " + oldest.id()
                        + ", has waited "
                        + Duration.between(oldest.since(), now).toMinutes() + " min",
                "start the database and an instance of a service that uses it; 'kvctl tx list" + option
                        + "' shows the remaining transactions");
    }

    private void stuck(String kind, List<SagaStatus> sagas) {
        SagaStatus first = sagas.get(0);
        found(
                Severity.WARNING,
                sagas.size() + " sagas '" + kind + "' are stuck, the first " + first.id() + ": " + first.reason(),
                "'kvctl saga show " + first.id() + "" + option
                        + "' shows the options; after fixing the cause, run 'kvctl saga retry " + first.id() + ""
                        + option + "'");
    }

    private void unattended(String kind) {
        found(
                Severity.WARNING,
                "sagas '" + kind + "' are waiting, but no process runs them",
                "start a build of their service that has this version; 'kvctl saga list" + option + "' shows them");
    }

    private void found(Severity severity, String what, String advice) {
        String where = namespace.isDefault() ? "" : "in namespace " + namespace.name() + ", ";
        findings.add(new Finding(severity, "", where + what, advice));
    }
}
