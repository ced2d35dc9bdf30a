package io.ratiskv.sync;

import java.util.List;

/**
 * The result of checking a job.
 *
 * @param problems what keeps the job from running, each with its remedy
 * @param notes what an operator should know although the job can run, such as the fields that a follower ignores
 */
public record Readiness(List<String> problems, List<String> notes) {
    public Readiness {
        problems = List.copyOf(problems);
        notes = List.copyOf(notes);
    }
}
