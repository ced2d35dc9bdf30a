package io.ratiskv.sync.internal.settings;

import java.time.Duration;
import javax.sql.DataSource;

/**
 * The settings of an outbox.
 *
 * @param retention how long relayed rows are kept; zero for not at all
 */
public record OutboxSettings(String name, DataSource pool, TableRef table, boolean createsTables, Duration retention)
        implements JobSettings {
    public boolean keepsRelayed() {
        return !retention.isZero();
    }
}
