package io.ratiskv.cli.health;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import io.ratiskv.cli.health.Finding.Severity;
import io.ratiskv.client.KvException;
import io.ratiskv.client.QueueDetails;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.Queues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the message groups that wait for a dead letter, which only an operator can release. */
public final class GroupFindings {
    /** Each queue takes one request. */
    private static final int QUEUES_MAX = 100;

    private static final int NAMES_MAX = 5;

    private GroupFindings() {}

    /** Requires a leader. */
    public static List<Finding> ask(Queues queues) {
        List<Finding> found = new ArrayList<>();
        try {
            List<QueueInfo> all = queues.list();
            Set<String> empty = all.stream()
                    .filter(queue -> queue.messages() == 0)
                    .map(QueueInfo::name)
                    .collect(toSet());
            all.stream()
                    .filter(queue -> queue.heldGroups() > 0)
                    // A dead letter that has moved on still holds its group, but most others only wait for a retry.
                    .sorted(Comparator.comparing(
                            queue -> empty.contains(queue.spec().deadLetterQueue())))
                    .limit(QUEUES_MAX)
                    .forEach(queue -> of(
                                    queues.details(queue.name()),
                                    !empty.contains(queue.spec().deadLetterQueue()))
                            .ifPresent(found::add));
        } catch (KvException failure) {
            found.add(new Finding(
                    Severity.NOTE,
                    "",
                    "blocked groups were not examined: " + failure.getMessage(),
                    "retry when the cluster responds; if roles are enforced, you also need 'observe'"));
        }
        return found;
    }

    private static Optional<Finding> of(QueueDetails queue, boolean hasLetters) {
        List<String> groups = queue.heldGroups().stream()
                .filter(group -> group.failedId() == 0)
                .map(QueueDetails.HeldGroup::group)
                .toList();
        // Members list only the first groups, which may all wait for a retry.
        boolean mayHaveMore = hasLetters
                && queue.info().spec().holdsGroups()
                && queue.info().heldGroups() > queue.heldGroups().size();
        if (groups.isEmpty() && !mayHaveMore) {
            return Optional.empty();
        }
        String name = queue.info().name();
        String letters = queue.info().spec().deadLetterQueue();
        String names = groups.isEmpty()
                ? "too many are blocked to name them"
                : groups.stream().limit(NAMES_MAX).collect(joining(", "))
                        + (groups.size() > NAMES_MAX ? " and others" : "");
        return Optional.of(new Finding(
                Severity.WARNING,
                "",
                "queue " + name + " has groups that wait for a dead letter: " + names,
                "'kvctl queue peek " + letters + "' shows the reasons; fix the cause and run 'kvctl queue redrive "
                        + letters + "', or purge the dead letters"));
    }
}
