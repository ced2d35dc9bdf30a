package io.ratiskv.jepsen.system;

import io.ratiskv.jepsen.system.Application.Violation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Decides whether a system is right, or at least says that it is not. A message is <em>red</em> if it comes from a
 * job's state, {@code kvctl doctor} or an alert, and is not {@link #UNRELATED}. No other warning can hide a later
 * violation, because one that outlasts its procedure is a finding itself.
 */
final class Judge {
    /**
     * Messages about the machine, or about how fast the procedures follow each other, and the reminder to activate the
     * log format. They neither excuse a violation nor have to end.
     */
    private static final Pattern UNRELATED = Pattern.compile(String.join(
            "|",
            "RatisKv(FsyncSlow|WritesSlow|LeasesLate|ClockSkew|LeaderChangesOften|DiskNearlyFull)\\b",
            "its disk is (slow|nearly full)",
            "its clock is",
            "can open only",
            "the cluster uses log format"));

    /** The number of looks at what is red within the limit. Each starts a JVM. */
    private static final int LOOKS = 12;

    /** A message can return for a new cause, as when sagas become stuck one after another. */
    private static final int REMEDIES_MAX = 3;

    /** What the judge observes, and its only means to intervene. */
    interface Subject {
        /** See {@link Application#violations}. */
        List<Violation> violations(Instant time);

        /** Returns all current messages that ask for an action. */
        List<String> warnings();

        /** See {@link Application#remedy}. */
        boolean remedy(String message);
    }

    private final Subject subject;
    private final Duration limit;
    private final Journal journal;

    Judge(Subject subject, Duration limit, Journal journal) {
        this.subject = subject;
        this.limit = limit;
        this.journal = journal;
    }

    /**
     * Judges a system whose changes have stopped: the invariants must come to hold, and nothing may stay red. Each
     * remedy that a message prints is applied, and starts the limit again.
     *
     * @throws Finding otherwise
     */
    void awaitGreen() {
        Instant time = Instant.now();
        Instant deadline = time.plus(limit);
        List<String> remedied = new ArrayList<>();
        while (true) {
            boolean isLast = Instant.now().isAfter(deadline);
            Instant nextLook = Instant.now().plus(limit.dividedBy(LOOKS));
            List<Violation> violations = awaitInvariants(time);
            List<String> red = red();
            if (violations.isEmpty() && red.isEmpty()) {
                return;
            }
            journal.note("not green yet" + describe(violations, red));
            for (String message : red) {
                // Ages and counts change while the problem stays the same.
                String problem = message.replaceAll("\\d+", "");
                if (Collections.frequency(remedied, problem) < REMEDIES_MAX && subject.remedy(message)) {
                    journal.note("applied the remedy of: " + message);
                    remedied.add(problem);
                    deadline = Instant.now().plus(limit);
                    isLast = false;
                }
            }
            if (isLast) {
                throw red.isEmpty()
                        ? silent(violations)
                        : new Finding("stuck: still red after the printed remedies" + describe(violations, red));
            }
            Await.time(nextLook);
        }
    }

    /**
     * Judges a system during a planned outage: it must work nevertheless, or something must turn red.
     *
     * @throws Finding otherwise
     */
    void awaitWorkingOrRed() {
        Instant time = Instant.now();
        while (true) {
            boolean isLast = Instant.now().isAfter(time.plus(limit));
            List<Violation> violations = awaitInvariants(time);
            if (violations.isEmpty()) {
                return;
            }
            List<String> red = red();
            if (!red.isEmpty()) {
                journal.note("the outage is reported" + describe(violations, red));
                return;
            }
            if (isLast) {
                throw silent(violations);
            }
        }
    }

    private List<Violation> awaitInvariants(Instant time) {
        boolean hold = Await.within(
                limit.dividedBy(LOOKS), () -> subject.violations(time).isEmpty());
        return hold ? List.of() : subject.violations(time);
    }

    private List<String> red() {
        return subject.warnings().stream()
                .filter(message -> !UNRELATED.matcher(message).find())
                .toList();
    }

    private static Finding silent(List<Violation> violations) {
        return new Finding("silent: an invariant is violated, and nothing is red" + describe(violations, List.of()));
    }

    private static String describe(List<Violation> violations, List<String> red) {
        return violations.stream()
                        .map(violation -> "\nviolated: " + violation.invariant() + ": " + violation.evidence())
                        .collect(Collectors.joining())
                + red.stream().map(message -> "\nred: " + message).collect(Collectors.joining());
    }
}
