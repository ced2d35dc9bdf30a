package io.ratiskv.jepsen.run;

import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.checker.Violation;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Checks the members' logs for unexpected errors. A guarantee can hold by luck even though a thread has died. */
final class LogCheck {
    /** Most unexpected lines that are reported. */
    private static final int MOST_REPORTED = 20;

    private static final Pattern ALARMING = Pattern.compile(
            "\\bERROR\\b|\\bFATAL\\b|Exception in thread|OutOfMemoryError|StackOverflowError|SIGSEGV|AssertionError");

    /** Faults of disks and files. An affected member logs the error, and exits if it cannot continue. */
    private static final Set<String> DISKS = Set.of(
            "failing-fsync",
            "disk-full",
            "power-cut",
            "power-cut-all",
            "torn-tail",
            "bit-flip",
            "lost-log-tail",
            "rolled-back-disk",
            "wipe-one",
            "wipe-leader");

    /** The only fault that damages a table of the store. */
    private static final Set<String> BIT_FLIPS = Set.of("bit-flip");

    /** Members find a disk that is not theirs. */
    private static final Set<String> WRONG_DISKS = Set.of("swap-disks");

    /** Members are stopped while others continue. */
    private static final Set<String> STOPS =
            Set.of("rolling-restart", "remove-member", "stale-disk", "address-change", "slow-dns");

    /** Faults that make a leader step down while it applies entries. */
    private static final Set<String> STEP_DOWNS = Set.of(
            "pause-leader",
            "pause-one",
            "move-leader",
            "partition-leader",
            "partition-half",
            "partition-one-way",
            "isolate-leader",
            "slow-fsync");

    /** Errors that faults lead to by design. */
    private static final List<Expected> EXPECTED = List.of(
            new Expected("i\\.r\\.server\\.KvServerMain ", DISKS, "the message with which a member exits"),
            new Expected("ERROR .* o\\.a\\.r(atis)?\\.", DISKS, "Ratis reports the failed disk before that message"),
            new Expected("SnapshotArchive .* Set aside as", DISKS, "a damaged snapshot is not used"),
            new Expected("KvStateMachine .* a new snapshot is taken", DISKS, "a damaged snapshot is replaced"),
            new Expected("KvStateMachine .* The store uses the same file", DISKS, "a damaged table is reported"),
            new Expected("RowDigester Could not read", DISKS, "a damaged table is reported"),
            new Expected("StoreDamage The store is damaged", BIT_FLIPS, "a damaged table is reported"),
            new Expected("StoreRepair This member cannot rebuild", BIT_FLIPS, "its snapshots share that table"),
            new Expected("StateLoader The live store cannot be used", DISKS, "a damaged store is rebuilt"),
            new Expected(
                    "i\\.r\\.server\\.KvServerMain .* belongs to member ",
                    WRONG_DISKS,
                    "the message with which a member rejects another member's disk"),
            new Expected(
                    "ERROR .* Failed appendEntries\\* ",
                    "ServerNotReadyException: .* current state is CLOSING$",
                    STOPS,
                    "Ratis rejects entries that reach a stopping member; they are resent after its restart"),
            new Expected(
                    "ERROR .* Exception while .* applying txn index",
                    "IllegalStateException: available = -\\d+ < 0$",
                    STEP_DOWNS,
                    "Ratis miscounts pending requests; the entry is still applied and gets a response (docs/internals/ratis.md)"));

    /**
     * An expected error.
     *
     * @param line a regular expression for a part of the line
     * @param next a regular expression for a part of the next line, where a stack trace names its exception
     * @param faults the faults of which one must have occurred in this run
     * @param reason why the error is logged
     */
    private record Expected(Pattern line, Pattern next, Set<String> faults, String reason) {
        Expected(String line, Set<String> faults, String reason) {
            this(line, "", faults, reason);
        }

        Expected(String line, String next, Set<String> faults, String reason) {
            this(Pattern.compile(line), Pattern.compile(next), faults, reason);
        }

        boolean is(String found, String after, Set<String> active) {
            return !Collections.disjoint(faults, active)
                    && line.matcher(found).find()
                    && next.matcher(after).find();
        }
    }

    private LogCheck() {}

    /**
     * Checks every log.
     *
     * @param logs the log of each member
     * @param faults the kinds of fault that occurred
     */
    static Verdict verdict(Map<String, Path> logs, Set<String> faults) {
        List<Violation> violations = new ArrayList<>();
        long lines = 0;
        long expected = 0;
        for (Map.Entry<String, Path> log : new TreeMap<>(logs).entrySet()) {
            try (BufferedReader reader = reader(log.getValue())) {
                String next = reader.readLine();
                while (next != null) {
                    String line = next;
                    next = reader.readLine();
                    lines++;
                    if (line.startsWith("--- ") || !ALARMING.matcher(line).find()) {
                        continue;
                    }
                    if (isExpected(line, next == null ? "" : next, faults)) {
                        expected++;
                    } else if (violations.size() < MOST_REPORTED) {
                        violations.add(new Violation(log.getKey() + ": " + line, List.of()));
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return Verdict.of(
                "logs",
                lines,
                violations.isEmpty()
                        ? expected == 0 ? "no error" : "no error but " + expected + " expected ones"
                        : "unexpected errors",
                violations);
    }

    private static boolean isExpected(String line, String next, Set<String> faults) {
        return EXPECTED.stream().anyMatch(expected -> expected.is(line, next, faults));
    }

    // A member that is killed while it writes may leave half a character.
    private static BufferedReader reader(Path log) throws IOException {
        return new BufferedReader(
                new java.io.InputStreamReader(Files.newInputStream(log), StandardCharsets.ISO_8859_1));
    }
}
