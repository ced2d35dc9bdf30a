package io.ratiskv.sync.internal.set.copy;

import io.ratiskv.sync.internal.row.FieldNames;
import io.ratiskv.sync.internal.set.Omission;
import io.ratiskv.sync.internal.settings.FollowSetSettings;
import io.ratiskv.sync.internal.sql.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Collects the selected tables and columns that a target still has and its set has lost. Each blocks the follower until
 * its own operator accepts the loss, and is <em>frozen</em> afterwards. An instance is used for one plan.
 */
final class LostParts {
    private final FollowSetSettings follow;
    private final CopyPlan.Past past;
    private final List<String> undecidedTables = new ArrayList<>();
    private final List<String> undecidedColumns = new ArrayList<>();
    private final Set<String> frozen = new TreeSet<>();

    LostParts(FollowSetSettings follow, CopyPlan.Past past) {
        this.follow = follow;
        this.past = past;
    }

    /** @param isOmitted whether the capture still reports it as gone */
    void addTable(String name, boolean isOmitted) {
        boolean isUndecided = !follow.tables().included().isEmpty()
                || ((isOmitted || past.written().containsKey(name))
                        && !past.accepted().contains(SetPart.whole(name)));
        (isUndecided ? undecidedTables : frozen).add(name);
    }

    /** @param omissions those of this table */
    void addColumnsOf(CopiedTable table, List<Omission> omissions) {
        String name = table.source().name();
        Set<String> expected = new TreeSet<>(past.written().getOrDefault(name, List.of()));
        omissions.stream().filter(Omission::needsOperator).forEach(omission -> expected.addAll(omission.columns()));
        Set<String> lost = new TreeSet<>(expected);
        table.source().history().former().forEach(column -> lost.add(column.name()));
        past.accepted().stream().filter(part -> part.table().equals(name)).forEach(part -> lost.add(part.column()));
        table.source().columnNames().forEach(lost::remove);
        List<String> unwritten = table.target().info().columns().stream()
                .filter(column -> !column.generated())
                .map(Column::name)
                .filter(column -> table.columns().stream().map(Column::name).noneMatch(column::equals))
                .toList();
        List<String> undecided = new ArrayList<>();
        for (String column : lost) {
            SetPart part = new SetPart(name, column);
            if (part.isExcludedBy(follow.tables(), follow.columns())
                    || FieldNames.match(List.of(column), unwritten)
                            .fieldOfColumn()
                            .isEmpty()) {
                continue;
            }
            if (expected.contains(column) && !past.accepted().contains(part)) {
                undecided.add(column);
            } else {
                frozen.add(name + "." + column);
            }
        }
        if (!undecided.isEmpty()) {
            undecidedColumns.add("table " + name + " no longer has the captured columns " + undecided);
        }
    }

    Optional<String> problem() {
        List<String> losses = new ArrayList<>(undecidedColumns);
        if (!undecidedTables.isEmpty()) {
            losses.add((undecidedTables.size() == 1 ? "table " : "each of the tables ")
                    + String.join(", ", undecidedTables) + " no longer exists");
        }
        return losses.isEmpty()
                ? Optional.empty()
                : Optional.of("in set " + follow.source() + ", " + String.join("; ", losses)
                        + ". The cause is a migration, an exclusion in the capture, or a restore, after which the"
                        + " follower continues. Apply the same change to the follower's exclusions or its"
                        + " target, or freeze the old data in this copy with 'kvctl sync resume FILE " + follow.name()
                        + " --discard', or in all copies of the capture's file with 'kvctl sync resume FILE "
                        + follow.source() + " --send'"
                        + (undecidedColumns.isEmpty() ? "" : "; a frozen column must allow NULL or have a default")
                        + (undecidedTables.stream().anyMatch(name -> CopyPlan.isNamed(follow, name))
                                ? ". In both cases, also remove the table from the follower's settings"
                                : "")
                        + CopyPlan.regeneration(follow.name()));
    }

    Optional<String> note() {
        return frozen.isEmpty()
                ? Optional.empty()
                : Optional.of("these are frozen, and neither written nor verified, because the set no"
                        + " longer has them: " + String.join(", ", frozen));
    }
}
