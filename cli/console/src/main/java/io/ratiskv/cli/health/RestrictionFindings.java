package io.ratiskv.cli.health;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import io.ratiskv.cli.health.Finding.Severity;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueueSpec.Overflow;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.TableSync;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the settings with which data can be lost or wrong without an error; see docs/reference/restrictions.md. Each may
 * be deliberate, so all findings are notes. The checks read the lists of queues and jobs, but no messages or data.
 *
 * @param found the restrictions that apply
 * @param notExamined the checks that failed or were incomplete
 */
public record RestrictionFindings(List<Finding> found, List<Finding> notExamined) {
    /** Matches the alert RatisKvBackupTooOld. */
    private static final Duration BACKUP_AGE = Duration.ofHours(26);

    private static final int NAMES_MAX = 5;

    /** A restriction that applies to the objects that meet a condition. */
    private record Rule<T>(Predicate<T> applies, String consequence, String prevention) {}

    /** Runs all checks, which requires a leader. A check that fails does not prevent the others. */
    public static RestrictionFindings ask(KvClient db, MemberReport leader, List<MemberReport> reports) {
        List<MetricsText> metrics =
                reports.stream().flatMap(report -> report.metrics().stream()).toList();
        RestrictionFindings all = new RestrictionFindings(new ArrayList<>(deletions(metrics)), new ArrayList<>());
        for (MemberReport report : reports) {
            report.metrics()
                    .flatMap(own -> soleFounder(report.member(), own, leader.voters()))
                    .ifPresent(all.found::add);
        }
        all.examine("the enforcement of roles was", "a login", () -> security(db));
        all.examine("backups and archives were", "'backup' and 'observe'", () -> {
            boolean isArchived =
                    !db.admin().archiveSource().archives(leader.endpoint()).isEmpty();
            List<String> unread = reports.stream()
                    .filter(report -> report.metrics().isEmpty())
                    .map(MemberReport::member)
                    .toList();
            return isArchived ? List.of() : backups(metrics, unread, Instant.now());
        });
        all.examine(
                "the settings of queues were",
                "'observe'",
                () -> queues(db.queues().list()));
        // Without this grant, the list of queues is incomplete, but does not fail.
        all.examine("the queues of other users were", "'observe'", () -> {
            db.admin().figures(leader.endpoint());
            return List.of();
        });
        try {
            all.found.addAll(jobs(db));
        } catch (KvException failure) {
            all.notExamined.add(SyncFindings.notExamined(failure));
        }
        return all;
    }

    private void examine(String subject, String requirement, Supplier<List<Finding>> check) {
        try {
            found.addAll(check.get());
        } catch (KvException failure) {
            notExamined.add(note(
                    subject + " not examined: " + failure.getMessage(),
                    failure instanceof PermissionDeniedException
                            ? "this requires " + requirement
                            : "retry when the cluster responds"));
        }
    }

    private static List<Finding> security(KvClient db) {
        return db.accessControl().status().required()
                ? List.of()
                : List.of(note(
                        "roles are not enforced, so any client can change or delete all data",
                        "see docs/operate/security.md"));
    }

    /** Finds a member that still has the settings with which it has founded the cluster before that grew. */
    static Optional<Finding> soleFounder(String member, MetricsText metrics, List<String> voters) {
        return voters.size() > 1
                        && metrics.value("ratiskv_member_sole_founder_state").orElse(0) == 1
                ? Optional.of(new Finding(
                        Severity.NOTE,
                        member,
                        "it is alone in its cluster.peers, so it can found a second cluster if it loses its disk",
                        "set its cluster.bootstrap=false, and restart it"))
                : Optional.empty();
    }

    /** For a cluster without an archive. Only the member that served a backup knows of it, and it may be unread. */
    static List<Finding> backups(List<MetricsText> members, List<String> unread, Instant now) {
        double latest = max(members, "ratiskv_backup_last_streamed_seconds");
        if (latest > now.minus(BACKUP_AGE).getEpochSecond()) {
            return List.of();
        }
        if (!unread.isEmpty()) {
            return List.of(note(
                    "backups were not examined on " + String.join(", ", unread) + ", whose metrics could not be read",
                    "retry when all members respond; if roles are enforced, you also need 'observe'"));
        }
        return List.of(note(
                "the leader knows of no archive, and no member reports a backup of the last " + BACKUP_AGE.toHours()
                        + " hours, so a mistake or a loss of disks can be permanent",
                "run 'kvctl archive run', or schedule backups; see docs/operate/backup.md"));
    }

    /** Omits what an operator has deleted, and the discards of topics, which {@link TopicFindings} reports. */
    static List<Finding> deletions(List<MetricsText> members) {
        String counts = Stream.of("expired", "evicted", "no_dead_letter_queue")
                .flatMap(reason -> {
                    long count = (long) max(members, "ratiskv_queue_dropped_messages_total", "reason", reason);
                    return count == 0 ? Stream.empty() : Stream.of(count + " " + reason);
                })
                .collect(joining(", "));
        return counts.isEmpty()
                ? List.of()
                : List.of(note(
                        "queues have deleted unacknowledged messages since the members started: " + counts,
                        "if they are needed, change the time to live or the overflow setting of their queues"));
    }

    static List<Finding> queues(List<QueueInfo> queues) {
        Set<String> nonEmpty = queues.stream()
                .filter(queue -> queue.messages() > 0)
                .map(QueueInfo::name)
                .collect(toSet());
        List<Rule<QueueSpec>> rules = List.of(
                new Rule<>(
                        queue -> !queue.holdsGroups() && nonEmpty.contains(queue.deadLetterQueue()),
                        "the dead-letter queue has messages, and their groups continue without them, out of order",
                        "check their groups before you redrive or purge them, because they would follow newer messages;"
                                + " 'kvctl queue define' with --hold-groups keeps the order for future dead letters"),
                new Rule<>(
                        queue -> queue.overflow() == Overflow.OLDEST_DELETED
                                || (queue.overflow() == Overflow.OLDEST_DEAD && holdsDeadLetters(queue)),
                        "the oldest messages are deleted when the queue is full",
                        "if they are needed, use 'kvctl queue define' with another --when-full"),
                new Rule<>(
                        queue -> !queue.timeToLive().orElse(Duration.ZERO).isZero()
                                && (!queue.keepsExpired() || holdsDeadLetters(queue)),
                        "messages are deleted when their time to live ends",
                        "if they are needed, use 'kvctl queue define' with --keep-expired, or remove the time to live"));
        List<QueueSpec> specs = queues.stream().map(QueueInfo::spec).toList();
        return rules.stream()
                .flatMap(rule -> apply(rule, "queue", specs, QueueSpec::name).stream())
                .toList();
    }

    private static boolean holdsDeadLetters(QueueSpec queue) {
        return queue.deadLetterQueue().isEmpty();
    }

    /** The notes of an outbox are warnings, which {@link SyncFindings} reports. */
    static List<Finding> jobs(Kv db) {
        List<Rule<JobStatus>> rules = List.of(
                new Rule<>(
                        job -> job.type() == Job.Type.OUTBOX && !TableSync.keepsRelayed(db, job.name()),
                        "no relayed rows are kept, so a restore of the store loses the messages since the restored point",
                        "set keep-relayed above 0, and check that the relay can use its tables; see docs/develop/outbox.md"),
                new Rule<>(
                        job -> job.duplicates() > 0,
                        "messages were dropped because their queue already had their message id",
                        "unless they were repetitions, give each message its own id"));
        List<JobStatus> jobs = TableSync.reported(db);
        Stream<Finding> notes = jobs.stream()
                .filter(job -> job.type() != Job.Type.OUTBOX && !job.notes().isEmpty())
                .map(job -> note(
                        "job " + job.name() + " reports: " + shortened(job.notes(), "; "),
                        "if that is not intended, the copy is incomplete or inexact: correct the table or the job;"
                                + " 'kvctl sync status' shows all notes"));
        return Stream.concat(rules.stream().flatMap(rule -> apply(rule, "job", jobs, JobStatus::name).stream()), notes)
                .toList();
    }

    private static <T> Optional<Finding> apply(Rule<T> rule, String kind, List<T> objects, Function<T, String> name) {
        List<String> names = objects.stream().filter(rule.applies()).map(name).toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(note(
                        kind + (names.size() == 1 ? " " : "s ") + shortened(names, ", ") + ": " + rule.consequence(),
                        rule.prevention()));
    }

    private static String shortened(List<String> items, String separator) {
        return items.stream().limit(NAMES_MAX).collect(joining(separator))
                + (items.size() > NAMES_MAX ? " and " + (items.size() - NAMES_MAX) + " more" : "");
    }

    private static double max(List<MetricsText> members, String metric, String... labels) {
        return members.stream()
                .mapToDouble(member -> member.value(metric, labels).orElse(0))
                .max()
                .orElse(0);
    }

    private static Finding note(String what, String advice) {
        return new Finding(Severity.NOTE, "", what, advice);
    }
}
