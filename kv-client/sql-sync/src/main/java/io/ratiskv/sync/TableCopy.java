package io.ratiskv.sync;

import java.sql.SQLException;
import java.util.function.LongConsumer;

/** A worker that keeps a table and a prefix equal. The progress is the number of rows and keys compared so far. */
interface TableCopy extends Worker {
    Differences verify(LongConsumer progress) throws SQLException;

    /** Corrects all differences, whether or not the job is running elsewhere. */
    void repair(TableSync.ForeignRows foreignRows, LongConsumer progress) throws SQLException, InterruptedException;
}
