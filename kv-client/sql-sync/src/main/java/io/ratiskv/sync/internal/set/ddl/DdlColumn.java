package io.ratiskv.sync.internal.set.ddl;

import io.ratiskv.sync.Conversion;
import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.set.copy.ColumnMapping;
import io.ratiskv.sync.internal.settings.FollowSetSettings;
import io.ratiskv.sync.internal.settings.TableSelection;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Kind;
import java.util.Set;

/** A column that {@link SetDdl} plans. Its type changes while the plan adapts it to the size of a key or row. */
final class DdlColumn {
    final String table;
    final Column source;
    final String product;
    final String name;

    /** The conversions that the job names for this column. */
    private final Set<Conversion> named;

    /** The conversions that the job applies wherever they concern the types. */
    private final Set<Conversion> everywhere;

    final boolean isKey;

    /** Whether the column is part of the key, or refers to such a column, and so needs a type that a key can have. */
    boolean isKeyLike;

    /** The bits of an integer of PostgreSQL, or of the widest one that a foreign key connects it to. */
    long bits;

    DdlType type = DdlType.fixed("", 0);

    DdlColumn(FollowSetSettings settings, SourceTable table, Column source) {
        this.isKey = table.key().contains(source.name());
        this.table = table.name();
        this.source = source;
        this.product = table.product();
        this.name = TableSelection.setting(settings.renamed(), table.name())
                .flatMap(columns -> TableSelection.setting(columns, source.name()))
                .orElse(source.name());
        this.named = TableSelection.setting(settings.converted(), table.name())
                .flatMap(columns -> TableSelection.setting(columns, source.name()))
                .filter(conversions -> !isKey)
                .orElse(Set.of());
        this.everywhere = isKey ? Set.of() : settings.everywhere();
        this.isKeyLike = isKey;
        this.bits = source.size();
    }

    boolean isFromPostgres() {
        return product.equals("PostgreSQL");
    }

    boolean names(Conversion conversion) {
        return named.contains(conversion);
    }

    boolean allows(Conversion conversion) {
        return named.contains(conversion) || everywhere.contains(conversion);
    }

    boolean losesZeroDates() {
        return allows(Conversion.ZERO_DATES_TO_NULL)
                && ColumnMapping.concerns(Conversion.ZERO_DATES_TO_NULL, source, source);
    }

    /** Returns whether different values of the source become equal. */
    boolean mergesValues() {
        return source.kind() == Kind.INTEGER
                && type.sql().equals("boolean")
                && !source.type().equals("bit(1)");
    }

    /** Returns the fractional digits of a second. */
    int digits() {
        return Math.min(6, ColumnMapping.digitsOf(source, isFromPostgres()));
    }

    @Override
    public String toString() {
        return table + "." + source.name();
    }
}
