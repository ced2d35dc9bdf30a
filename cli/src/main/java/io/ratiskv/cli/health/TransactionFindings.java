package io.ratiskv.cli.health;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.ratiskv.cli.health.Finding.Severity;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.transactions.Namespace;
import io.ratiskv.transactions.TransactionAdmin;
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
 * What is not over and does not end by itself: transactions over databases, and sagas. Each finding names the reason, and the command that
 * mends it.
 */
public final class TransactionFindings {
    /** As the alert RatisKvTransactionUnfinished has it. */
    static final Duration UNFINISHED = Duration.ofMinutes(1);

    private final List<Finding> findings = new ArrayList<>();

    private final Namespace namespace;

    /** What each suggested command needs at its end. */
    private final String option;

    private TransactionFindings(Namespace namespace) {
        this.namespace = namespace;
        this.option = namespace.isDefault() ? "" : " --namespace " + namespace.name();
    }

    /**
     * Examines all namespaces, which needs a leader. If the cluster does not respond or refuses this user, that is the
     * finding.
     */
    public static List<Finding> ask(KvClient db) {
        try {
            return examine(db);
        } catch (KvException e) {
            return List.of(notExamined(e));
        }
    }

    /** @throws KvException if the cluster does not respond, or refuses this user the default namespace */
    public static List<Finding> examine(KvClient db) {
        List<Finding> all = new ArrayList<>(examine(db, Namespace.DEFAULT));
        try {
            Namespace.list(db).forEach(namespace -> all.addAll(examine(db, namespace)));
        } catch (PermissionDeniedException denied) {
            all.add(new Finding(
                    Severity.NOTE,
                    "",
                    "transactions and sagas in named namespaces were not examined: " + denied.getMessage(),
                    "this needs 'read' over the prefix 'tx-'"));
        }
        return all;
    }

    private static List<Finding> examine(KvClient db, Namespace namespace) {
        try (Sagas sagas = Sagas.of(db, namespace)) {
            List<Unfinished> transactions = TransactionAdmin.of(db, namespace).unfinished();
            return of(namespace, transactions, sagas.stuck(), sagas.withoutRunner(), Instant.now());
        }
    }

    /** The finding for a failure of {@link #examine}. */
    public static Finding notExamined(KvException failure) {
        return new Finding(
                Severity.NOTE,
                "",
                "transactions and sagas were not looked at: " + failure.getMessage(),
                "if this user may not, ask as one who may read 'tx/' and see queues 'saga.'");
    }

    /** @param withoutRunner definitions that no process runs */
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
                "database " + database + " differs from what was decided about " + entries.size()
                        + " transactions, the first " + first + ": somebody has ended them there by hand",
                "'kvctl tx show " + first + option + "' says what was decided: repair the data, then 'kvctl tx settle "
                        + first + option + "'; 'kvctl tx list" + option + "' has all of them");
    }

    private void unfinished(String database, List<Unfinished> entries, Instant now) {
        Unfinished oldest =
                entries.stream().min(Comparator.comparing(Unfinished::since)).orElseThrow();
        found(
                Severity.WARNING,
                "database " + database + " has yet to end " + entries.size() + " decided transactions, the oldest, "
                        + oldest.id() + ", for "
                        + Duration.between(oldest.since(), now).toMinutes()
                        + " min: it holds their locks",
                "start the database and an instance of a service that uses it; 'kvctl tx list" + option
                        + "' shows when they are over");
    }

    private void stuck(String kind, List<SagaStatus> sagas) {
        SagaStatus first = sagas.get(0);
        found(
                Severity.WARNING,
                sagas.size() + " sagas '" + kind + "' are stuck, the first " + first.id() + ": " + first.reason(),
                "'kvctl saga show " + first.id() + option
                        + "' says what can be done; once the reason is gone, 'kvctl saga retry " + first.id() + option
                        + "'");
    }

    private void unattended(String kind) {
        found(
                Severity.WARNING,
                "no process runs sagas '" + kind + "', and some wait",
                "start a build of their service that has this version; 'kvctl saga list" + option + "' shows them");
    }

    private void found(Severity severity, String what, String advice) {
        String where = namespace.isDefault() ? "" : "in namespace " + namespace.name() + ", ";
        findings.add(new Finding(severity, "", where + what, advice));
    }
}
