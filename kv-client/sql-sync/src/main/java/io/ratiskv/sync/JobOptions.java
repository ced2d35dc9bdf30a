package io.ratiskv.sync;

import static java.util.Objects.requireNonNull;

import io.ratiskv.sync.internal.settings.JobNames;
import io.ratiskv.sync.internal.settings.TableRef;
import io.ratiskv.sync.internal.settings.TableSelection;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import javax.sql.DataSource;

/**
 * Declares the options of captures and followers with their defaults. The records of the settings describe them.
 *
 * <p>Modified only by {@link #with}, before the new definition is published through its final field. Copies share the
 * values, which must therefore be immutable.
 */
final class JobOptions implements Cloneable {
    final String name;
    final DataSource pool;
    TableRef table;
    String prefix = "";
    List<String> columns = List.of();
    boolean comparesContinuously = true;
    boolean createsTables = true;

    // Captures of one table.
    String topic = "";
    boolean usesTriggers = true;
    Duration repairInterval = Duration.ZERO;

    // Followers of a prefix or a queue.
    String queue = "";
    List<String> key = List.of();
    List<String> optional = List.of();
    List<String> ignored = List.of();
    List<String> base64 = List.of();

    // Captures and followers of sets.
    String source = "";
    String schema = "";
    TableSelection tables = TableSelection.ALL;
    Map<String, List<String>> columnsByTable = Map.of();
    Map<String, List<String>> keys = Map.of();
    Map<String, String> targets = Map.of();
    /** By table, and then by column. */
    Map<String, Map<String, String>> renamed = Map.of();

    Set<Conversion> everywhere = Set.of();
    /** By table, and then by column. */
    Map<String, Map<String, Set<Conversion>>> converted = Map.of();

    JobOptions(String name, DataSource pool) {
        this.name = JobNames.job(name);
        this.pool = requireNonNull(pool, "pool");
        this.table = new TableRef("", name);
    }

    JobOptions with(Consumer<JobOptions> change) {
        try {
            JobOptions copy = (JobOptions) clone();
            change.accept(copy);
            return copy;
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns a sorted, unmodifiable copy of a map in which the key has this value. */
    static <V> Map<String, V> plus(Map<String, V> map, String key, V value) {
        Map<String, V> copy = new TreeMap<>(map);
        copy.put(key, value);
        return Collections.unmodifiableMap(copy);
    }
}
