package io.ratiskv.spring.internal.support;

import javax.sql.DataSource;

/** The starter's JTA manager. Unlike other managers, it has no {@code DataSource} of its own. */
public interface EnlistingManager {
    /** Whether the calling thread is in a transaction that has not ended. */
    boolean hasTransaction();

    /** Whether the connections of this source take part in its transactions. */
    boolean enlists(DataSource source);

    /** Whether the calling thread is in a transaction that can only roll back. */
    boolean isMarkedForRollback();
}
