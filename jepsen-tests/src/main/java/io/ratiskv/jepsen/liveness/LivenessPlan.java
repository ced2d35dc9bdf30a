package io.ratiskv.jepsen.liveness;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The faults and membership changes of one run.
 *
 * @param founders the initial number of members, named from n1 on
 * @param absent a founder that is down during all steps, and returns after the permanent faults have begun
 * @param steps those whose faults are healed
 * @param last the step whose faults are permanent; they affect a minority both before and after its change
 * @param shared a fault that strikes several members together with the last step
 * @param strict whether no call may fail and no lock may be lost even during the failover
 */
public record LivenessPlan(
        String name,
        int founders,
        Optional<String> absent,
        List<Step> steps,
        Step last,
        Optional<Shared> shared,
        boolean strict) {
    private static final int MEMBERS_MAX = 5;

    /** The largest zone of five members in three zones. Its first member leads. */
    private static final List<String> ZONE = List.of("n1", "n2");

    /** A fault and its victims, the leader first. */
    record Shared(SharedFault fault, List<String> victims) {}

    /** What an operator requests. */
    enum Change {
        NONE,
        ADD,
        REMOVE,
        MOVE_LEADER
    }

    /**
     * A change, and the faults that interrupt it.
     *
     * @param leader the member that is made leader first
     * @param subject the member that the change names
     * @param joint whether the faults wait until a victim has the new configuration, instead of following the request
     * @param members the members after the change
     */
    record Step(
            String leader,
            Change change,
            String subject,
            boolean joint,
            Map<String, MemberFault> faults,
            List<String> members) {
        @Override
        public String toString() {
            return leader + " leads" + (change == Change.NONE ? "" : ", " + change + " " + subject)
                    + (faults.isEmpty() ? "" : ", " + faults + (joint ? " in the joint configuration" : ""))
                    + ", members " + members;
        }
    }

    /** Returns the plan of a seed. */
    public static LivenessPlan of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int founders = pick(random, List.of(1, 1, 2, 3, 3, 3, 4, 5));
        Optional<String> absent =
                founders >= 3 && random.nextBoolean() ? Optional.of("n" + founders) : Optional.empty();
        Generator generator = new Generator(random, founders, absent);
        List<Step> steps = new ArrayList<>();
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            steps.add(generator.next(false));
        }
        Step last = generator.next(true);
        boolean singleFailure = last.faults().size() + (absent.isPresent() ? 1 : 0) <= 1;
        return new LivenessPlan("seed-" + seed, founders, absent, steps, last, Optional.empty(), singleFailure);
    }

    /** Returns a plan with three members and nothing but one permanent fault. */
    public static LivenessPlan of(MemberFault fault, boolean ofLeader) {
        Step last = new Step(ofLeader ? "n1" : "n2", Change.NONE, "", false, Map.of("n1", fault), names(3));
        Optional<String> absent = fault == MemberFault.DAMAGED_LOG ? Optional.of("n3") : Optional.empty();
        return new LivenessPlan(
                fault + (ofLeader ? "-leader" : "-follower"),
                3,
                absent,
                List.of(),
                last,
                Optional.empty(),
                absent.isEmpty());
    }

    /** Returns a plan in which all of three members become slow, or the leader's zone of five. */
    public static LivenessPlan of(SharedFault fault, boolean ofZone) {
        List<String> members = names(ofZone ? MEMBERS_MAX : 3);
        Step last = new Step("n1", Change.NONE, "", false, Map.of(), members);
        Optional<Shared> shared = Optional.of(new Shared(fault, ofZone ? ZONE : members));
        return new LivenessPlan(
                fault + (ofZone ? "-zone" : "-all"), members.size(), Optional.empty(), List.of(), last, shared, true);
    }

    /** Returns a plan in which the leader's zone of five members has a permanent fault. */
    public static LivenessPlan ofZone(MemberFault fault) {
        Map<String, MemberFault> faults = new TreeMap<>();
        ZONE.forEach(id -> faults.put(id, fault));
        Step last = new Step("n1", Change.NONE, "", false, faults, names(MEMBERS_MAX));
        return new LivenessPlan(
                fault + "-zone", MEMBERS_MAX, Optional.empty(), List.of(), last, Optional.empty(), false);
    }

    /** The number of members that ever run. */
    int processes() {
        return founders
                + (int) Stream.concat(steps.stream(), Stream.of(last))
                        .filter(step -> step.change() == Change.ADD)
                        .count();
    }

    /** The final members without a permanent fault. */
    List<String> healthy() {
        return last.members().stream()
                .filter(id -> !last.faults().containsKey(id))
                .toList();
    }

    /** A member that is healthy before and after the last step. */
    String relay() {
        return healthy().stream()
                .filter(id -> !absent.equals(Optional.of(id)))
                .findFirst()
                .orElseThrow();
    }

    /** The number of elections that the last step justifies; empty if it changes the members or the leader. */
    OptionalInt electionsMax() {
        if (last.change() != Change.NONE || absent.isPresent()) {
            return OptionalInt.empty();
        }
        Collection<String> victims =
                shared.isPresent() ? shared.get().victims() : last.faults().keySet();
        if (!victims.contains(last.leader()) || victims.size() == last.members().size()) {
            return OptionalInt.of(0);
        }
        // One vote may be split, and another victim that still runs may lead for a moment.
        boolean areGone = shared.isEmpty()
                && Set.of(MemberFault.DEAD, MemberFault.FROZEN, MemberFault.ISOLATED)
                        .containsAll(last.faults().values());
        return OptionalInt.of(areGone ? 2 : 1 + victims.size());
    }

    private static List<String> names(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(i -> "n" + i).toList();
    }

    private static <T> T pick(SplittableRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static final class Generator {
        private final SplittableRandom random;
        private final Optional<String> absent;
        private final List<String> members;
        private int named;

        Generator(SplittableRandom random, int founders, Optional<String> absent) {
            this.random = random;
            this.absent = absent;
            this.members = new ArrayList<>(names(founders));
            this.named = founders;
        }

        Step next(boolean permanent) {
            int sizeBefore = members.size();
            List<String> running = new ArrayList<>(members);
            absent.ifPresent(running::remove);
            // An absent member is worst off if the members that it knows are replaced or fail, the oldest first.
            boolean oldest = absent.isPresent() && random.nextInt(4) > 0;
            String leader = oldest ? running.get(0) : pick(random, running);
            Change change = permanent && random.nextBoolean() ? Change.NONE : change(permanent);
            String subject = change == Change.ADD ? "n" + ++named : oldest ? leader : pick(random, running);
            switch (change) {
                case Change.ADD -> {
                    members.add(subject);
                    running.add(subject);
                }
                case Change.REMOVE -> members.remove(subject);
                case Change.MOVE_LEADER ->
                    subject = pick(
                            random,
                            running.stream().filter(id -> !id.equals(leader)).toList());
                default -> {}
            }
            int minority = (Math.min(sizeBefore, members.size()) - 1) / 2;
            int victims = permanent ? minority : Math.min(1, random.nextInt(4));
            Map<String, MemberFault> faults = new TreeMap<>();
            while (faults.size() < victims) {
                String likely = permanent ? leader : subject;
                faults.put(pick(random, List.of(leader, likely, pick(random, running))), fault(permanent, change));
            }
            boolean joint = (change == Change.ADD || change == Change.REMOVE) && random.nextInt(3) > 0;
            return new Step(leader, change, subject, joint, faults, List.copyOf(members));
        }

        private Change change(boolean permanent) {
            if (absent.isPresent()) {
                return members.size() > 3 ? Change.REMOVE : Change.ADD;
            }
            List<Change> possible = new ArrayList<>();
            if (members.size() < MEMBERS_MAX) {
                possible.addAll(List.of(Change.ADD, Change.ADD, Change.ADD));
            }
            // A permanently failed member must remain a minority.
            if (members.size() > (permanent ? 3 : 1)) {
                possible.addAll(List.of(Change.REMOVE, Change.REMOVE, Change.REMOVE));
            }
            if (members.size() > 1) {
                possible.addAll(List.of(Change.NONE, Change.MOVE_LEADER));
            }
            return pick(random, possible);
        }

        private MemberFault fault(boolean permanent, Change change) {
            // Damage has an effect only if a member needs old entries, and only a crash tests recovery from the disk.
            if (permanent && absent.isPresent() && change == Change.NONE && random.nextBoolean()) {
                return MemberFault.DAMAGED_LOG;
            }
            if (!permanent && random.nextBoolean()) {
                return MemberFault.DEAD;
            }
            return pick(
                    random,
                    Stream.of(MemberFault.values())
                            .filter(fault -> fault != MemberFault.DAMAGED_LOG)
                            .toList());
        }
    }
}
