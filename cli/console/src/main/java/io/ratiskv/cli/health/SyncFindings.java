package io.ratiskv.cli.health;

import io.ratiskv.cli.health.Finding.Severity;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.protocol.units.Units;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.TableSync;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds outboxes, captures and followers that need attention, from the status that they report to the store. Each
 * finding gives the cause and the next command. Names and causes are users' text, which the caller must escape.
 */
public final class SyncFindings {
    /** Matches the alerts RatisKvSyncLag and RatisKvSyncCopyOld. */
    static final Duration LAG = Duration.ofMinutes(1);

    private static final String MANUAL = "; see docs/operate/sync-operations.md";

    /** A name comes from a key, and is put into a suggested command only if a shell reads it as one plain word. */
    private static final Pattern PLAIN_WORD = Pattern.compile("[a-z0-9][a-z0-9_-]*");

    private final JobStatus job;
    private final String name;

    private SyncFindings(JobStatus job) {
        this.job = job;
        this.name = PLAIN_WORD.matcher(job.name()).matches() ? job.name() : "NAME";
    }

    /**
     * Examines all jobs, which requires a leader, and notes the age of each set that has no other finding about it. If
     * the cluster does not respond or denies access, returns a note.
     */
    public static List<Finding> ask(Kv db) {
        try {
            List<JobStatus> jobs = TableSync.reported(db);
            List<Finding> all = new ArrayList<>(of(jobs));
            jobs.forEach(job -> new SyncFindings(job).recentState().ifPresent(all::add));
            return all;
        } catch (KvException e) {
            return List.of(notExamined(e));
        }
    }

    /** The finding for a failure to read the jobs. */
    static Finding notExamined(KvException failure) {
        return new Finding(
                Severity.NOTE,
                "",
                "outboxes and table sync were not examined: " + failure.getMessage(),
                failure instanceof PermissionDeniedException
                        ? "if you use them, this requires 'read' on the prefix 'sync/'"
                        : "retry when the cluster responds");
    }

    /** Returns the findings about these jobs, most severe first. */
    public static List<Finding> of(List<JobStatus> jobs) {
        List<Finding> all = new ArrayList<>();
        for (JobStatus job : jobs) {
            SyncFindings findings = new SyncFindings(job);
            findings.state().ifPresent(all::add);
            findings.differences().ifPresent(all::add);
            all.addAll(findings.losses());
        }
        all.sort(Comparator.comparing(Finding::severity));
        return all;
    }

    /** A state that explains a lag takes the place of the finding about the lag. */
    private Optional<Finding> state() {
        Optional<Duration> lag = Optional.of(job.lag()).filter(age -> age.compareTo(LAG) > 0);
        return switch (job.state()) {
            case STOPPED -> Optional.of(stopped());
            case BLOCKED -> Optional.of(blocked());
            case RETRYING -> Optional.of(retrying());
            case HOLDING -> Optional.of(holding());
            case LOADING -> lag.map(this::loading).or(this::oldState);
            case STARTING, RUNNING -> lag.map(this::lagging).or(this::oldState);
        };
    }

    /** A set can be without lag and yet old: a follower has nothing to apply while its capture repairs a table. */
    private Optional<Finding> oldState() {
        return job.consistentAge()
                .filter(age -> age.compareTo(LAG) > 0)
                .map(age -> finding(
                        Severity.WARNING,
                        "is out of date",
                        "'kvctl sync status' shows whether the set's capture is stopped, repairs a table or has a"
                                + " backlog; waits for its positions time out until it has caught up"));
    }

    private Optional<Finding> recentState() {
        return job.consistentAge()
                .filter(age -> state().isEmpty())
                .map(age -> finding(Severity.NOTE, "is up to date", "nothing"));
    }

    private Finding stopped() {
        return finding(
                Severity.WARNING,
                "is stopped: no process has reported on it since "
                        + job.reported().truncatedTo(ChronoUnit.SECONDS),
                "start its service, or run " + command("run") + "; if the job is no longer needed, remove it" + MANUAL);
    }

    /** A decision can delete rows or duplicate messages, so it is offered only if the job asks for it. */
    private Finding blocked() {
        String advice = switch (job.remedy()) {
            case SEND ->
                job.type() == Job.Type.FOLLOW
                        ? "take one of these steps; a command that names the capture also decides for the followers in its file"
                        : "if the change is intended, run " + command("resume") + " with --send"
                                + (job.type() == Job.Type.OUTBOX
                                        ? " or --discard, which can duplicate or lose messages"
                                        : "")
                                + "; otherwise undo it";
            case DISCARD ->
                "if no restore is in progress, run " + command("resume") + " with --discard, which accepts lost rows";
            case TAKE_OVER -> "if the table's rows may be replaced, run that command; otherwise exclude the table";
            case REPAIR ->
                "if the table's rows may be replaced, run " + command("repair") + "; otherwise correct the job";
            case NONE, ACCEPT_RESTORE -> "fix that cause, and the job continues automatically";
        };
        return finding(
                Severity.CRITICAL,
                "is blocked: " + job.problem(),
                advice + "; " + command("check") + " shows what remains" + MANUAL);
    }

    private Finding retrying() {
        return finding(
                Severity.WARNING,
                "is retrying: " + job.problem(),
                "check that its process can reach the database and the store; it continues automatically, and "
                        + command("status") + " shows its backlog");
    }

    private Finding holding() {
        // The count is measured less often than the state changes.
        String rows = job.held() == 0 ? "rows" : count(job.held(), "row");
        return finding(
                Severity.WARNING,
                "is holding " + rows + ": " + job.problem(),
                job.type() == Job.Type.OUTBOX
                        ? "fix the destination or the row, and the rows are sent automatically; 'kvctl sync discard FILE "
                                + name + " ROW-ID' deletes a row without sending it" + MANUAL
                        : "fix the row, and it is copied automatically; " + command("status") + " shows what remains"
                                + MANUAL);
    }

    private Finding loading(Duration lag) {
        return finding(
                Severity.NOTE,
                "is loading its table, and is " + lag.toMinutes() + " min behind",
                "wait for the load to finish; " + command("status") + " shows its state");
    }

    private Finding lagging(Duration lag) {
        return finding(
                Severity.WARNING,
                "is " + lag.toMinutes() + " min behind, with " + job.waiting() + " waiting",
                "run " + command("status")
                        + " twice: if the backlog does not shrink, check the load of its database and" + " of the store"
                        + MANUAL);
    }

    private Optional<Finding> differences() {
        long different = job.differences().orElse(0);
        return different == 0
                ? Optional.empty()
                : Optional.of(finding(
                        Severity.WARNING,
                        "had " + count(different, "difference") + " from the store at its latest comparison",
                        command("verify") + " lists the keys, and " + command("repair")
                                + (job.type() == Job.Type.FOLLOW
                                        ? " corrects the table from the store"
                                        : " corrects the store from the table")));
    }

    /** All notes of an outbox are about messages that a restore of the store has lost, or would lose. */
    private List<Finding> losses() {
        return job.notes().stream()
                .filter(note -> job.type() == Job.Type.OUTBOX)
                .map(note -> finding(
                        Severity.WARNING,
                        "reports: " + note,
                        "see \"After a restore of the store\" in docs/develop/outbox.md"))
                .toList();
    }

    private String command(String verb) {
        return "'kvctl sync " + verb + " FILE " + name + "'";
    }

    private Finding finding(Severity severity, String what, String advice) {
        String kind = switch (job.type()) {
            case OUTBOX -> "outbox";
            case CAPTURE -> "capture";
            case FOLLOW -> "follower";
        };
        String age = job.consistentAge()
                .map(time -> ", whose consistent state is " + Units.time(time) + " old,")
                .orElse("");
        return new Finding(severity, "", kind + " " + job.name() + age + " " + what, advice);
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
