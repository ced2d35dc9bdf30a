package io.ratiskv.server.compare;

import io.ratiskv.protocol.EqualMembers;
import io.ratiskv.protocol.KnownDifference;
import io.ratiskv.protocol.ReportedDifference;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.consensus.MemberId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The result of comparing members in one respect: the groups of members that are equal. Members are named by their Raft
 * ids. Immutable.
 */
final class Difference {
    /** What was compared; without the groups. */
    private final KnownDifference where;

    /** Largest first. */
    private final List<Set<String>> groups;

    private Difference(KnownDifference where, Collection<? extends Collection<String>> groups) {
        this.where = where.toBuilder().clearGroups().build();
        this.groups = groups.stream()
                .filter(group -> !group.isEmpty())
                .<Set<String>>map(TreeSet::new)
                .sorted(Comparator.<Set<String>>comparingInt(group -> -group.size())
                        .thenComparing(group -> Collections.min(group)))
                .toList();
    }

    /** Groups the members by their values. */
    static Difference of(KnownDifference where, Map<String, ?> values) {
        Map<Object, List<String>> byValue = new HashMap<>();
        values.forEach((member, value) ->
                byValue.computeIfAbsent(value, any -> new ArrayList<>()).add(member));
        return new Difference(where, byValue.values());
    }

    static Difference of(KnownDifference message) {
        return new Difference(
                message,
                message.getGroupsList().stream()
                        .map(EqualMembers::getMembersList)
                        .toList());
    }

    KnownDifference toMessage() {
        KnownDifference.Builder message = where.toBuilder();
        groups.forEach(group -> message.addGroupsBuilder().addAllMembers(group));
        return message.build();
    }

    KnownDifference where() {
        return where;
    }

    Difference at(KnownDifference other) {
        return new Difference(other, groups);
    }

    /** Whether any members differ. */
    boolean exists() {
        return groups.size() > 1;
    }

    boolean hasGroupsOf(Difference other) {
        return groups.equals(other.groups);
    }

    /** Different entries cause different hashes, and these are part of the rows. */
    boolean explains(Difference other) {
        return hasGroupsOf(other) && where.getSubjectValue() < other.where.getSubjectValue();
    }

    Set<String> members() {
        return groups.stream().flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Omits all other members. */
    Difference among(Set<String> members) {
        return new Difference(
                where,
                groups.stream()
                        .map(group -> group.stream().filter(members::contains).toList())
                        .toList());
    }

    /**
     * Updates the groups with a later comparison, in which some members may not have taken part. These stay with the
     * members that they were equal to, and are dropped if those no longer agree with each other.
     */
    Difference updatedBy(Difference later) {
        List<Set<String>> updated = new ArrayList<>();
        later.groups.forEach(group -> updated.add(new TreeSet<>(group)));
        Set<String> present = later.members();
        for (Set<String> group : groups) {
            Set<String> absent = new TreeSet<>(group);
            absent.removeAll(present);
            List<Set<String>> successors = updated.stream()
                    .filter(successor -> !Collections.disjoint(successor, group))
                    .toList();
            if (successors.isEmpty()) {
                updated.add(absent);
            } else if (successors.size() == 1) {
                successors.get(0).addAll(absent);
            }
        }
        return new Difference(where, updated);
    }

    /** The equal members that are a majority of the voters, if there are such. */
    Optional<Set<String>> majority(Voters voters) {
        return groups.stream().filter(voters::isMajority).findFirst();
    }

    /** The members that differ from a majority; none if no majority agrees. */
    Set<String> outvoted(Voters voters) {
        Set<String> outvoted = members();
        outvoted.removeAll(majority(voters).orElseGet(this::members));
        return outvoted;
    }

    ReportedDifference report(Voters voters) {
        Set<String> outvoted = outvoted(voters);
        String who = majority(voters)
                .map(majority -> names(outvoted) + (outvoted.size() == 1 ? " differs" : " differ")
                        + " from the majority (" + names(majority) + ")")
                .orElseGet(() -> "no majority agrees ("
                        + groups.stream().map(Difference::names).collect(Collectors.joining(" against ")) + ")");
        return ReportedDifference.newBuilder()
                .addAllOutvoted(outvoted.stream().map(Difference::name).toList())
                .setDescription(who + ": " + what())
                .build();
    }

    private String what() {
        return switch (where.getSubject()) {
            case LOG_ENTRY -> "the log has forked; they have committed different entries at index " + where.getIndex();
            case STATE_HASH -> "their state hashes differ at index " + where.getIndex();
            case ROWS -> "their stored rows differ at index " + where.getIndex();
            case UNRECOGNIZED -> "they differ at index " + where.getIndex();
        };
    }

    private static String names(Set<String> members) {
        return members.stream().map(Difference::name).collect(Collectors.joining(", "));
    }

    private static String name(String member) {
        return MemberId.parse(member).name();
    }
}
