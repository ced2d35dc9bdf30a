package io.ratiskv.sync.internal;

import io.ratiskv.sync.JobStatus.Remedy;
import java.util.List;

/**
 * Thrown within the library when a job cannot work until an operator changes its tables, privileges, data or definition.
 * A running job reports it as its state. The entry points of the API throw a {@code SyncException} in its place.
 */
public final class JobBlockedException extends RuntimeException {
    private final List<String> problems;
    private boolean isNameTaken;
    private Remedy remedy = Remedy.NONE;

    public JobBlockedException(String problem) {
        this(List.of(problem));
    }

    public JobBlockedException(String problem, Throwable cause) {
        super(problem, cause);
        this.problems = List.of(problem);
    }

    public JobBlockedException(List<String> problems) {
        super(String.join(". Also, ", problems));
        this.problems = List.copyOf(problems);
    }

    /** The job's name, and so its status in the store, belongs to another job. */
    public static JobBlockedException nameTaken(String problem) {
        JobBlockedException taken = new JobBlockedException(problem);
        taken.isNameTaken = true;
        return taken;
    }

    public boolean isNameTaken() {
        return isNameTaken;
    }

    public static void throwIfAny(List<String> problems) {
        if (!problems.isEmpty()) {
            throw new JobBlockedException(problems);
        }
    }

    /** Returns the problems, each with its remedy. */
    public List<String> problems() {
        return problems;
    }

    /** Records the decision that the message offers. */
    public JobBlockedException offering(Remedy offered) {
        remedy = offered;
        return this;
    }

    public Remedy remedy() {
        return remedy;
    }
}
