package io.ratiskv.cli.bulk;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KvClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * Writes the rows of a file to the cluster. Rows are assigned to lanes by key.
 * Each lane writes one transaction at a time, and the lanes run concurrently. With the {@link LoadJournal}, each row is
 * written exactly once: an interrupted load resumes when it is run again with the same file.
 *
 * <p>Threads: the caller reads the rows; each lane has its own thread until {@link #run} returns.
 */
public final class Loader {
    private final KvClient db;
    private final LoadPlan plan;
    private final LoadCounters counters = new LoadCounters();
    private final LoadJournal journal;

    /**
     * The result of a load.
     *
     * @param rows number of rows in the file
     * @param before number of rows that an earlier run had written
     * @param notes remarks about the file for the user
     */
    public record Report(long rows, long before, List<String> notes, Duration time) {}

    public Loader(KvClient db, LoadPlan plan) {
        this.db = db;
        this.plan = plan;
        this.journal = new LoadJournal(db, plan);
    }

    public LoadCounters counters() {
        return counters;
    }

    /**
     * Runs the load, or resumes it if it was interrupted. A finished load runs again from the start.
     *
     * @throws LoadException if the ID belongs to a different load, or the load is also running elsewhere
     * @throws io.ratiskv.client.KvException if the cluster rejects a write or stays unavailable for the plan's retry
     *     timeout
     */
    public Report run(RowSource rows) throws IOException, InterruptedException {
        long started = System.nanoTime();
        LoadJournal.Start start = journal.begin();
        List<LoadLane> lanes = new ArrayList<>();
        for (int i = 0; i < start.lanes(); i++) {
            lanes.add(new LoadLane(i, db, journal, plan, counters));
        }
        long count;
        try {
            lanes.forEach(LoadLane::start);
            count = deal(rows, lanes);
            for (LoadLane lane : lanes) {
                lane.finish();
            }
        } finally {
            lanes.forEach(LoadLane::stop);
        }
        journal.end();
        List<String> notes = new ArrayList<>(rows.notes());
        if (!journal.isKept()) {
            notes.add("progress was not recorded, because this user may not read and write " + LoadJournal.OWN_PREFIX
                    + "load/: an interrupted load starts again from the first row");
        }
        return new Report(count, counters.skipped(), notes, Duration.ofNanos(System.nanoTime() - started));
    }

    /**
     * Validates all rows without writing any, so that a file with an error is rejected as a whole.
     *
     * @throws BadRowException if a row is invalid
     */
    public static void check(RowSource rows) throws IOException {
        while (rows.next().isPresent()) {
            // Reading a row validates it.
        }
    }

    /** Discards the recorded progress and keeps the rows. */
    public void forget() {
        journal.forget();
    }

    private static long deal(RowSource rows, List<LoadLane> lanes) throws IOException, InterruptedException {
        long count = 0;
        for (Optional<SourceRow> row = rows.next(); row.isPresent(); row = rows.next()) {
            lanes.get(laneOf(row.get().key(), lanes.size())).take(row.get());
            count++;
        }
        return count;
    }

    /** Stored marks depend on this function, so it must never change. */
    static int laneOf(Bytes key, int lanes) {
        CRC32 crc = new CRC32();
        crc.update(key.asBuffer());
        return (int) (crc.getValue() % lanes);
    }
}
