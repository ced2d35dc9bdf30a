package io.ratiskv.cli.bench.load;

/** Receives the progress of a run a few times per second at most, on the thread that called {@link BenchRun}. */
@FunctionalInterface
public interface Progress {
    /** Ignores all progress. */
    Progress NONE = moment -> {};

    void at(Moment moment);

    /** The phase of a run. */
    enum Phase {
        LOADING,
        WARMING_UP,
        MEASURING,
        DRAINING
    }

    /**
     * One progress report.
     *
     * @param seconds time since the phase started
     * @param perSecond throughput since the previous report
     * @param operations operations since the phase started
     * @param errors errors since the phase started
     */
    record Moment(Phase phase, double seconds, double perSecond, long operations, long errors) {}
}
