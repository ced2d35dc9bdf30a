package io.ratiskv.server.space;

import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.server.space.QueueFacts.DeadLetterRoute;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds definitions that log format 4 cannot apply safely: those that close a cycle of dead-letter queues in which a
 * queue holds groups. Such a cycle blocks groups permanently, and a member of an older build diverges when it restarts.
 *
 * <p>Thread: the owner's lock.
 */
final class DeadLetterCycles {
    /** Of a definition that names no dead-letter queue. */
    private static final String DEFAULT_SUFFIX = ".dead";

    private final QueueFacts applied;

    /** Proposed and not applied yet, in log order. */
    private final List<QueueSpec> inFlight = new ArrayList<>();

    DeadLetterCycles(QueueFacts applied) {
        this.applied = applied;
    }

    void proposed(QueueSpec spec) {
        inFlight.add(spec);
    }

    void settled(QueueSpec spec) {
        inFlight.remove(spec);
    }

    /** The queues of the harmful cycle that this definition would create; empty if it creates none. */
    List<String> createdBy(QueueSpec spec) {
        DeadLetterRoute route = routeOf(spec);
        if (route.equals(routeOf(spec.getName()))) {
            return List.of(); // Applications repeat their definitions at every start.
        }
        Set<String> path = new LinkedHashSet<>(List.of(spec.getName()));
        boolean holdsGroup = false;
        for (DeadLetterRoute next = route; next != null; next = routeOf(next.queue())) {
            holdsGroup |= next.holdsGroup();
            if (!path.add(next.queue())) {
                return holdsGroup && next.queue().equals(spec.getName()) ? List.copyOf(path) : List.of();
            }
        }
        return List.of();
    }

    private @Nullable DeadLetterRoute routeOf(String queue) {
        for (int i = inFlight.size() - 1; i >= 0; i--) {
            if (inFlight.get(i).getName().equals(queue)) {
                return routeOf(inFlight.get(i));
            }
        }
        return applied.deadLetterRoute(queue);
    }

    private static DeadLetterRoute routeOf(QueueSpec spec) {
        String named = spec.getDeadLetterQueue();
        return new DeadLetterRoute(named.isEmpty() ? spec.getName() + DEFAULT_SUFFIX : named, spec.getDeadHoldsGroup());
    }
}
