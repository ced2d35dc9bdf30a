package io.ratiskv.cli.command.backup;

import io.ratiskv.cli.command.backup.RestoreEffect.State;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.cli.text.JsonReader;
import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.cli.text.Words;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the changes of access that a restore may have undone, in the audit logs of the former cluster's members. */
final class FormerAuditLogs {
    /** A log has the clock of its member, and the gap that of the leader. */
    private static final Duration CLOCK_MARGIN = Duration.ofMinutes(1);

    private static final String SUBJECT = "access";

    private final Instant since;
    private final List<Change> changes = new ArrayList<>();
    private final List<RestoreEffect> limits = new ArrayList<>();

    private record Change(Instant time, RestoreEffect effect) {}

    /** What is known about the completeness of one member's log. */
    private static final class Coverage {
        Instant oldest = Instant.MAX;
        int gaps;
    }

    private FormerAuditLogs(Instant since) {
        this.since = since;
    }

    /**
     * Returns the changes in the order of their times, and then what the logs cannot tell.
     *
     * @param lastWrite the last write that was kept; if it is unknown, all changes are listed
     * @throws UsageException if a directory has no audit log
     */
    static List<RestoreEffect> read(List<Path> directories, Optional<Instant> lastWrite) throws IOException {
        if (directories.isEmpty()) {
            return List.of(unchecked(
                    "revocations in the lost interval are undone, and only the former members' audit logs have them",
                    "kvctl restore report --audit DATA-DIRECTORY/audit, with the option once for each former member"));
        }
        FormerAuditLogs logs = new FormerAuditLogs(
                lastWrite.map(time -> time.minus(CLOCK_MARGIN)).orElse(Instant.EPOCH));
        for (Path directory : directories) {
            logs.readMember(directory);
        }
        logs.limits.add(unchecked(
                "changes of access in the given audit logs since " + logs.since + ": " + logs.changes.size()
                        + ". A member logs only the requests that it has served and that are known to have succeeded,"
                        + " and a crash loses its last second",
                "give --audit for every former member, and ask the administrators for their latest revocations"));
        return Stream.concat(
                        logs.changes.stream()
                                .sorted(Comparator.comparing(Change::time))
                                .map(Change::effect),
                        logs.limits.stream())
                .toList();
    }

    private void readMember(Path directory) throws IOException {
        Coverage coverage = new Coverage();
        for (Path file : filesIn(directory)) {
            // This reader replaces malformed bytes, which a crash can leave.
            try (BufferedReader lines =
                    new BufferedReader(new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    readLine(line, coverage);
                }
            }
        }
        if (coverage.oldest.isAfter(since.plus(CLOCK_MARGIN))) {
            limits.add(unchecked(
                    "the audit log in " + directory + " does not reach back to the restored point",
                    "add its older files to the directory, if you have collected them"));
        }
        if (coverage.gaps > 0) {
            limits.add(unchecked(
                    "lines of the audit log in " + directory + " that are damaged or report dropped events: "
                            + coverage.gaps,
                    "compare 'kvctl user show' and 'kvctl role show' with your records"));
        }
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        List<Path> files = List.of();
        if (Files.isDirectory(directory)) {
            try (Stream<Path> all = Files.list(directory)) {
                files = all.filter(file -> file.getFileName().toString().matches("audit.*\\.jsonl"))
                        .toList();
            }
        }
        if (files.isEmpty()) {
            throw new UsageException("--audit: " + directory + " is not a directory with files audit*.jsonl; give the"
                    + " directory audit/ in the data directory of a former member");
        }
        return files;
    }

    private void readLine(String line, Coverage coverage) {
        Map<String, JsonValue> event;
        Instant time;
        try {
            event = JsonReader.parse(line) instanceof JsonValue.Document document ? document.fields() : Map.of();
            time = Instant.parse(text(event, "time"));
        } catch (IOException | DateTimeParseException damaged) {
            coverage.gaps++;
            return;
        }
        coverage.oldest = time.isBefore(coverage.oldest) ? time : coverage.oldest;
        if (time.isBefore(since)) {
            return;
        }
        if (event.containsKey("lost")) {
            coverage.gaps++;
        }
        String next = repetition(event);
        if (!next.isEmpty() && text(event, "outcome").equals("ok")) {
            List<String> words = Stream.of("request", "target", "detail", "key", "range_end")
                    .map(field -> text(event, field))
                    .filter(word -> !word.isEmpty())
                    .toList();
            String what = "may be undone: " + String.join(" ", words) + ", at " + time;
            changes.add(new Change(time, new RestoreEffect(SUBJECT, State.AFFECTED, what, next)));
        }
    }

    /**
     * Returns how to repeat a change of access, or nothing for another event. Changes that give access are included,
     * because one may have ended an earlier revocation.
     */
    private static String repetition(Map<String, JsonValue> event) {
        String name = Words.quote(text(event, "target"));
        String detail = text(event, "detail");
        String roles = String.join(
                " ", Stream.of(detail.split(",", -1)).map(Words::quote).toList());
        return switch (text(event, "request")) {
            case "add_user" -> "kvctl user add " + name + (detail.isEmpty() ? "" : " --role " + Words.quote(detail));
            case "remove_user" -> "kvctl user remove " + name;
            case "disable_user" -> "kvctl user disable " + name;
            case "enable_user" -> "kvctl user enable " + name;
            case "set_password" -> "kvctl user password " + name + ", because the earlier password is valid again";
            case "add_roles" -> "kvctl user grant-role " + name + " " + roles;
            case "remove_roles" -> "kvctl user revoke-role " + name + " " + roles;
            case "grant" -> "kvctl role grant " + name + " " + Words.quote(detail) + ", with that range";
            case "revoke" -> "kvctl role revoke " + name + " " + Words.quote(detail) + ", with that range";
            case "remove_role" -> "kvctl role remove " + name;
            case "revoke_certificate" -> "kvctl cert revoke --fingerprint " + Words.quote(detail);
            case "forget_certificate" -> "kvctl cert revoke --fingerprint " + Words.quote(detail) + " --undo";
            case "revoke_user_certificates" ->
                "kvctl user revoke-certificates " + name + ", with --except for each certificate that is now in use";
            case "reinstate_user_certificates" -> "kvctl user revoke-certificates " + name + " --undo";
            case "discard_retained_password" -> "kvctl user password " + name + " --discard-retained";
            case "add_token_subject" -> "kvctl user add-subject " + name + ", with that issuer and subject";
            case "remove_token_subject" -> "kvctl user remove-subject " + name + ", with that issuer and subject";
            case "mode" -> "kvctl security " + (detail.equals("required") ? "require" : "permit");
            default -> "";
        };
    }

    private static String text(Map<String, JsonValue> event, String field) {
        return event.get(field) instanceof JsonValue.Text value ? value.text() : "";
    }

    private static RestoreEffect unchecked(String what, String next) {
        return new RestoreEffect(SUBJECT, State.UNCHECKED, what, next);
    }
}
