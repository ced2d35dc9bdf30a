package io.ratiskv.jepsen.money;

import io.ratiskv.jepsen.money.MoneyRun.Databases;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * A fault that a run injects from outside. Independently of these, the services halt themselves.
 *
 * @param service the service that is the victim, or whose step is awaited
 * @param place the database that is the victim, or in which the step is awaited
 * @param step the named step at which a thread of the service is held meanwhile; empty for any moment
 */
record PlannedFault(Kind kind, String service, String place, String step) {
    enum Kind {
        SWITCH_OVER,
        KILL_DATABASE,
        KILL_LEADER,
        KILL_SERVICE,
        /** The service is paused until the other one has finished its prepared branches. */
        HANG
    }

    /** Returns one round of faults. A switchover comes first, so that a short run on a slow machine has one. */
    static List<PlannedFault> round(Databases databases, Random random) {
        if (databases.usesXa()) {
            return atEveryStep(databases.places(), random);
        }
        return Stream.of(Kind.SWITCH_OVER, Kind.KILL_DATABASE, Kind.KILL_LEADER, Kind.KILL_SERVICE)
                .map(kind -> {
                    String name = any(Transfer.SERVICES, random);
                    return new PlannedFault(kind, name, name, "");
                })
                .toList();
    }

    private static List<PlannedFault> atEveryStep(List<String> places, Random random) {
        List<PlannedFault> all = new ArrayList<>();
        for (String step : NamedStep.ALL) {
            List<String> services = Transfer.SERVICES.stream()
                    .filter(service -> NamedStep.of(service).contains(step))
                    .toList();
            // A transfer does not call the store between the steps before and after a statement. At the other steps, a
            // database has its branch in the same state as at the steps of the adjacent statements.
            boolean isAtStatement = !step.endsWith("-decision") && !step.equals("before-answer");
            if (!isAtStatement || step.startsWith("after-")) {
                all.add(new PlannedFault(Kind.KILL_LEADER, any(services, random), any(places, random), step));
            }
            if (isAtStatement) {
                places.forEach(
                        place -> all.add(new PlannedFault(Kind.KILL_DATABASE, any(services, random), place, step)));
            }
        }
        for (String service : Transfer.SERVICES) {
            all.add(new PlannedFault(Kind.KILL_SERVICE, service, "", ""));
            places.stream()
                    .filter(Transfer.XA_PLACES::contains)
                    .forEach(place -> all.add(new PlannedFault(Kind.HANG, service, place, "after-prepare")));
        }
        Collections.shuffle(all, random);
        if (places.contains(Transfer.POSTGRESQL)) {
            all.add(0, new PlannedFault(Kind.SWITCH_OVER, Transfer.A, Transfer.POSTGRESQL, ""));
        }
        return all;
    }

    private static String any(List<String> names, Random random) {
        return names.get(random.nextInt(names.size()));
    }

    /** Names the victim and the step; equal for the same fault in every round. */
    @Override
    public String toString() {
        String at = step.isEmpty() ? "" : " at " + step;
        return switch (kind) {
            case SWITCH_OVER -> "switch over";
            case KILL_DATABASE -> "kill " + (step.isEmpty() ? "a database" : place) + at;
            case KILL_LEADER -> "kill the leader" + at;
            case KILL_SERVICE -> "kill a service";
            case HANG -> "hang service " + service + " at " + NamedStep.at(step, place);
        };
    }
}
