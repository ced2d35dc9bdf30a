package io.ratiskv.cli.command.backup;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.summingLong;

import io.ratiskv.cli.command.backup.RestoreEffect.State;
import io.ratiskv.cli.text.Words;
import io.ratiskv.client.AccessStatus;
import io.ratiskv.client.History;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.Range;
import io.ratiskv.client.UserInfo;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.TableSync;
import io.ratiskv.transactions.Namespace;
import io.ratiskv.transactions.TransactionAdmin;
import io.ratiskv.transactions.saga.SagaCensus;
import io.ratiskv.transactions.saga.Sagas;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Examines what the latest restore has affected, as far as the restored store knows. A part that fails, for example for
 * lack of a permission, becomes an unchecked entry, and the other parts are still examined.
 */
final class RestoreEffects {
    private static final String LINKS = "links/";
    private static final String BRIDGE_RECEIPTS = ".bridge-receipts";

    private final KvClient db;
    private final History.Gap gap;
    private final List<RestoreEffect> effects = new ArrayList<>();

    private RestoreEffects(KvClient db, History.Gap gap) {
        this.db = db;
        this.gap = gap;
    }

    /** @param history must have a gap */
    static List<RestoreEffect> examine(KvClient db, History history) {
        RestoreEffects found = new RestoreEffects(db, history.latestGap().orElseThrow());
        found.part("access", "the users and certificates", found::access);
        List<Namespace> namespaces = found.namespaces();
        found.branches(namespaces);
        found.sagas(namespaces);
        found.sync();
        found.links();
        found.queues();
        if (history.gaps().size() > 1) {
            found.unchecked(
                    "restore",
                    "this report covers the latest of " + history.gaps().size() + " restores",
                    "'kvctl status' lists them; if the steps for an earlier one were not completed, take them for its"
                            + " interval too");
        }
        return found.effects;
    }

    private void access() {
        AccessStatus status = db.accessControl().status();
        if (!status.required()) {
            unchecked(
                    "access",
                    "roles are not enforced, so every client that can connect has full access",
                    "if the former cluster enforced them, add its users and roles, and run 'kvctl security require'");
        }
        if (status.users() > 0) {
            String enabled = db.accessControl().users().stream()
                    .filter(UserInfo::enabled)
                    .map(user -> user.name() + (user.hasPassword() ? " (password)" : ""))
                    .collect(joining(", "));
            affected(
                    "access",
                    "roles, passwords and revocations are those of the restored point, and all tokens of gateways are"
                            + " invalid. Revoked certificates: " + status.revokedCertificates() + ". Enabled users: "
                            + (enabled.isEmpty() ? "none" : enabled),
                    "compare 'kvctl user show' and 'kvctl role show' with your records; 'kvctl user disable NAME'"
                            + " blocks a user's password and all its certificates");
            db.accessControl()
                    .retainedPasswords()
                    .forEach(password -> affected(
                            "access",
                            "user " + password.user()
                                    + " has a retained password, which may have been discarded in the lost interval",
                            "kvctl user password " + Words.quote(password.user()) + " --discard-retained"));
        }
    }

    private List<Namespace> namespaces() {
        List<Namespace> all = new ArrayList<>(List.of(Namespace.DEFAULT));
        part("namespaces", "the named namespaces of transactions and sagas", () -> {
            Namespace.Found named = Namespace.find(db);
            all.addAll(named.namespaces());
            if (!named.isComplete()) {
                unchecked(
                        "namespaces",
                        "the search for namespaces ended after "
                                + named.namespaces().size() + ", and there may be more",
                        "run 'kvctl tx recover' and 'kvctl saga list --restored' with --namespace for the others");
            }
        });
        return all;
    }

    private void branches(List<Namespace> namespaces) {
        for (Namespace namespace : namespaces) {
            part("branches", "the databases of " + nameOf(namespace), () -> branches(namespace));
        }
        unchecked(
                "branches",
                "no database was asked, and the store does not know the databases and namespaces that were first used"
                        + " in the lost interval",
                "if there are any, give them to 'kvctl tx recover' too");
    }

    private void branches(Namespace namespace) {
        TransactionAdmin admin = TransactionAdmin.of(db, namespace);
        List<String> databases = admin.databases();
        if (!databases.isEmpty()) {
            affected(
                    "branches",
                    "these databases of " + nameOf(namespace) + " may hold prepared branches, and their locks, whose"
                            + " decisions are lost: " + String.join(", ", databases) + ". Branches that services have"
                            + " reported as in doubt so far: " + admin.inDoubt().size(),
                    databases.stream()
                            .map(database -> " --database " + Words.quote(database + "=JDBC-URL"))
                            .collect(joining("", "kvctl tx recover" + optionOf(namespace), "")));
        }
    }

    private void sagas(List<Namespace> namespaces) {
        for (Namespace namespace : namespaces) {
            part("sagas", "the sagas of " + nameOf(namespace), () -> sagas(namespace));
        }
        unchecked(
                "sagas",
                "sagas that started in the lost interval are forgotten, and only the called services know their steps;"
                        + " after an earlier restore, their steps can also contradict a saga that the store knows",
                "kvctl saga traces --database NAME=JDBC-URL, with the database of each called service, for each"
                        + " --namespace; repeat it after the backlog, whose messages can start such sagas again");
    }

    private void sagas(Namespace namespace) {
        Map<String, Long> restored;
        try (Sagas sagas = Sagas.of(db, namespace)) {
            restored = sagas.census().counts().stream()
                    .filter(count -> count.restored() > 0 && !count.phase().isFinished())
                    .collect(groupingBy(
                            count -> count.saga() + " " + count.version(),
                            TreeMap::new,
                            summingLong(SagaCensus.Count::restored)));
        }
        restored.forEach((definition, count) -> affected(
                "sagas",
                "unfinished sagas '" + definition + "' of " + nameOf(namespace) + " that were in flight at the restored"
                        + " point: " + count,
                "'kvctl saga list --restored" + optionOf(namespace) + "' lists them; send their lost signals again,"
                        + " and after the acceptance decide those that become stuck"));
    }

    private void sync() {
        part("sync", "outboxes and table sync", () -> TableSync.reported(db).forEach(this::job));
        unchecked(
                "sync",
                "the store does not know the outboxes and sync jobs that first ran in the lost interval",
                "start all jobs, and repeat this report");
    }

    private void job(JobStatus job) {
        String arguments = " FILE " + Words.quote(job.name());
        switch (job.type()) {
            case OUTBOX -> outbox(job, arguments);
            case CAPTURE ->
                affected(
                        "sync",
                        "capture " + job.name() + " repairs its keys from its table when it runs",
                        "start it, then run 'kvctl sync verify" + arguments + "'");
            case FOLLOW ->
                affected(
                        "sync",
                        "the table of follower " + job.name() + " may have changes that the store has lost",
                        "once it runs and the restore is accepted, run 'kvctl sync verify" + arguments + "'");
        }
    }

    /** An outbox knows what is lost only after its relay has compared its database with this cluster. */
    private void outbox(JobStatus job, String arguments) {
        String name = "outbox " + job.name();
        if (job.loss().isPresent()) {
            affected(
                    "outboxes",
                    name + ": " + job.loss().get(),
                    "kvctl sync resume" + arguments + " --discard, once you have recreated them");
        } else if (job.reported().isBefore(gap.resumed().orElse(Instant.MAX))) {
            unchecked(
                    "outboxes",
                    name + " has not run since the restore. It "
                            + (TableSync.keepsRelayed(db, job.name())
                                    ? "keeps relayed rows, and will send the lost messages again"
                                    : "keeps no relayed rows, so its messages of the lost interval are lost"),
                    "start its relay, and repeat this report");
        } else {
            doubt(job)
                    .ifPresentOrElse(
                            doubt -> unchecked(
                                    "outboxes",
                                    name + " may have lost messages: " + doubt,
                                    "make sure that its relay runs, and repeat this report;" + " 'kvctl sync status"
                                            + arguments + "' shows its losses"),
                            () -> compared(job, arguments));
        }
    }

    /** Why a report without a loss does not show that the relay has compared its database and found none. */
    static Optional<String> doubt(JobStatus job) {
        // A relay pauses after its comparison.
        if (job.remedy() == JobStatus.Remedy.ACCEPT_RESTORE) {
            return Optional.empty();
        }
        if (job.state() != JobStatus.State.RUNNING && job.state() != JobStatus.State.HOLDING) {
            return Optional.of("its relay is " + job.state().name().toLowerCase(Locale.ROOT)
                    + (job.problem().isEmpty() ? "" : " (" + job.problem() + ")"));
        }
        return Optional.empty();
    }

    private void compared(JobStatus job, String arguments) {
        affected(
                "outboxes",
                "outbox " + job.name() + " has run since the restore, and reports no loss so far. Waiting rows: "
                        + job.waiting(),
                "create the queues and topic bindings of the lost interval before you accept the restore; 'kvctl"
                        + " sync status" + arguments + "' shows its progress");
    }

    private void links() {
        part("links", "the links into this cluster", () -> {
            try (Stream<KeyValue> keys = db.scan(Range.prefix(LINKS).withKeysOnly())) {
                keys.map(key -> key.keyText().substring(LINKS.length()))
                        // NAME/SOURCE=TARGET; the other keys of a route have the form NAME/=….
                        .filter(route -> route.matches("[^/]+/[^=]+=.+"))
                        .forEach(route -> affected(
                                "links",
                                "the messages that link " + route + " carried here in the lost interval are lost",
                                "send them again if you can, and start 'kvctl link run' with the option"
                                        + " --accept-losses that it prints"));
            }
        });
        unchecked(
                "links",
                "the store has no record of links that read from it, which carry messages again, or of links into it"
                        + " that first ran in the lost interval",
                "start 'kvctl link run' with the new addresses; a link from this cluster prints its option"
                        + " --accept-repeats");
    }

    private void queues() {
        part("queues", "the queues", () -> {
            List<QueueInfo> queues = db.queues().list();
            queues.stream()
                    .map(QueueInfo::name)
                    .filter(name -> name.endsWith(BRIDGE_RECEIPTS))
                    .forEach(name -> affected(
                            "bridge",
                            "the messages that the bridge forwarded into queue "
                                    + name.substring(0, name.length() - BRIDGE_RECEIPTS.length())
                                    + " in the lost interval are lost, because RabbitMQ has deleted them",
                            "let their senders publish them again, with the same ids"));
            affected(
                    "queues",
                    "messages that were sent in the lost interval are lost, and those that were handled in it are"
                            + " delivered again. Messages in the " + queues.size() + " queues that you may see: "
                            + queues.stream().mapToLong(QueueInfo::messages).sum(),
                    "'kvctl queue list' and 'kvctl topic list' show the queues and bindings; 'kvctl queue purge NAME"
                            + " --id ID' removes a message that must not be handled twice");
        });
        unchecked(
                "bridge",
                "the store has no record of routes to RabbitMQ, which publish messages again, or of routes from it"
                        + " that have no receipt queue that you may see",
                "if you run 'kvctl bridge', see 'After a restore' in docs/develop/rabbitmq.md");
    }

    private void part(String subject, String name, Runnable examination) {
        try {
            examination.run();
        } catch (KvException failure) {
            unchecked(
                    subject,
                    name + " could not be examined: " + failure.getMessage(),
                    failure instanceof PermissionDeniedException
                            ? "repeat the report as an administrator"
                            : "repeat the report when that cause is removed");
        }
    }

    private static String nameOf(Namespace namespace) {
        return namespace.isDefault() ? "the default namespace" : "namespace " + namespace.name();
    }

    private static String optionOf(Namespace namespace) {
        return namespace.isDefault() ? "" : " --namespace " + namespace.name();
    }

    private void affected(String subject, String what, String next) {
        effects.add(new RestoreEffect(subject, State.AFFECTED, what, next));
    }

    private void unchecked(String subject, String what, String next) {
        effects.add(new RestoreEffect(subject, State.UNCHECKED, what, next));
    }
}
