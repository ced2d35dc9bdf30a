package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Recorded;
import io.ratiskv.jepsen.history.WatchRequest;
import io.ratiskv.jepsen.history.WatchResult;
import io.ratiskv.jepsen.history.WatchSpec;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a watcher's most recent request and its progress since it last opened the watch. The checks report their
 * violations through this class. Not thread-safe.
 */
final class WatcherPosition {
    static final long UNKNOWN = -1;

    private final WatchFindings findings;
    private final int process;

    WatchSpec spec = WatchSpec.now("", "");

    /** Greatest revision that was acknowledged before it was opened. */
    long floor;

    /**
     * Everything up to here was delivered, by the items; {@link #UNKNOWN}: a watch from now that has delivered nothing
     * yet.
     */
    long covered;

    boolean open;

    /** Whether it has delivered nothing yet. */
    boolean fresh;

    /** Whether it continues where the previous watch ended. */
    boolean resumed;

    @Nullable
    Call<WatchRequest, WatchResult> opened;

    /** What it delivered last, since it was opened or before. */
    @Nullable
    Call<WatchRequest, WatchResult> last;

    /** Keys that it has delivered as existing. */
    final Set<String> existing = new TreeSet<>();

    WatcherPosition(WatchFindings findings, int process) {
        this.findings = findings;
        this.process = process;
    }

    void begin(Call<WatchRequest, WatchResult> call, WatchRequest.Open request, long acknowledged) {
        spec = request.spec();
        floor = acknowledged;
        covered = spec.start() == WatchSpec.Start.REVISION ? spec.startRevision() - 1 : UNKNOWN;
        open = true;
        fresh = true;
        resumed = request.resumed();
        opened = call;
        existing.clear();
    }

    /** Whether it is known up to where everything was delivered. */
    boolean isPlaced() {
        return covered != UNKNOWN;
    }

    /** Whether what it delivers now is the first after it was resumed. */
    boolean isResuming() {
        return resumed && fresh;
    }

    void report(WatchPredicate predicate, String reason, @Nullable Recorded... shown) {
        findings.add(predicate, "watcher " + process + " " + spec + ": " + reason, shown);
    }
}
