package io.ratiskv.cli.health;

import io.ratiskv.client.KvClient;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The findings that {@code kvctl doctor} and the console show. A new check belongs in {@link Doctor} if the members'
 * reports suffice, and otherwise in {@link Examination}.
 *
 * @param problems what is wrong, or could not be examined
 * @param restrictions see {@link RestrictionFindings}
 */
public record Diagnosis(List<Finding> problems, List<Finding> restrictions) {
    /** Runs every examination now. */
    public static Diagnosis ask(KvClient db, List<MemberView> views, List<MemberReport> reports) {
        return of(
                views,
                reports,
                leader -> Arrays.stream(Examination.values())
                        .map(examination -> examination.run(db, leader, reports))
                        .toList());
    }

    /** @param examinations returns the result of each {@link Examination} for a leader; not called without one */
    public static Diagnosis of(
            List<MemberView> views, List<MemberReport> reports, Function<MemberReport, List<Diagnosis>> examinations) {
        List<Finding> problems = new ArrayList<>(Doctor.diagnose(reports));
        HistoryFindings.unacceptedRestore(views).ifPresent(problems::add);
        List<Diagnosis> parts = reports.stream()
                .filter(MemberReport::leads)
                .findFirst()
                .map(examinations)
                .orElse(List.of());
        parts.stream().flatMap(part -> part.problems().stream()).distinct().forEach(problems::add);
        return new Diagnosis(
                problems,
                parts.stream().flatMap(part -> part.restrictions().stream()).toList());
    }

    /** Returns the problems and restrictions, most severe first. */
    public List<Finding> findings() {
        return Stream.concat(problems.stream(), restrictions.stream())
                .sorted(Comparator.comparing(Finding::severity))
                .toList();
    }
}
