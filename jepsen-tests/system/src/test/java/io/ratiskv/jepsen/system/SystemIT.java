package io.ratiskv.jepsen.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.testing.RequiredTools;
import io.ratiskv.testing.TestSeed;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Applies the manual's procedures to a running system in a seeded order, and lets the {@link Judge} examine it after
 * each. A finding does not end the run: the system is reinstalled, and the schedule continues. jepsen-tests/README.md
 * describes the properties.
 */
@Tag("soak")
class SystemIT {
    private final long seed = Long.getLong("system.seed", TestSeed.get());
    private final Duration duration = Duration.ofMinutes(Long.getLong("system.minutes", 0));
    private final Release release = Release.underTest();
    private final Path directory = Path.of(System.getProperty("system.directory", "target/system-runs"))
            .resolve("seed-" + seed)
            .toAbsolutePath();
    private final Journal journal = new Journal(directory.resolve("journal.txt"));
    private final List<String> findings = new ArrayList<>();
    private final Map<String, Integer> occurred = new TreeMap<>();
    private int installations;

    @Test
    @Timeout(value = 8, unit = TimeUnit.HOURS)
    void the_system_stays_right_or_turns_red_under_the_procedures_of_the_manual() {
        RequiredTools.require(
                isOnPath("prometheus") && isOnPath("openssl"), "prometheus or openssl is not on the PATH");
        Directories.delete(directory);
        journal.note("to repeat this run: " + command());
        Site site = newSite(firstRelease());
        List<String> prelude = site.cluster().release().equals(release) ? List.of() : names(upgrade(site));
        try {
            List<String> round = selected(names(site.procedures()), prelude);
            Schedule schedule = new Schedule(seed, prelude, round);
            install(site);
            Instant end = Instant.now().plus(duration);
            boolean isIntact = true;
            BooleanSupplier isFinished = duration.isZero() || round.isEmpty()
                    ? schedule::isRoundComplete
                    : () -> schedule.isShareComplete() && Instant.now().isAfter(end);
            while (!isFinished.getAsBoolean()) {
                if (!isIntact) {
                    site.close();
                    site = newSite(release);
                    install(site);
                }
                isIntact = apply(schedule.next(), site);
            }
        } finally {
            site.close();
            journal.note("procedures that occurred: " + occurred);
            journal.note("findings: " + findings.size() + "\n" + String.join("\n", findings));
        }
        assertThat(findings).as("findings of %s", command()).isEmpty();
    }

    private Site newSite(Release installed) {
        installations++;
        return new Site(installed, Shop::new, directory.resolve("site-" + installations), journal);
    }

    /**
     * The seed decides whether the first cluster has one member or three. Later ones have one, which is faster. An
     * installation that does not become green ends the run.
     */
    private void install(Site site) {
        journal.note("== install release " + site.cluster().release().version());
        site.start(installations == 1 && seed / 2 % 2 == 1 ? 3 : 1);
        site.judge().awaitGreen();
    }

    /** Returns whether the step has ended without a finding. */
    private boolean apply(Schedule.Step step, Site site) {
        journal.note(
                "== " + step.procedure() + ", on " + site.cluster().members().size() + " members");
        Procedure procedure = Stream.concat(upgrade(site).stream(), site.procedures().stream())
                .filter(candidate -> candidate.name().equals(step.procedure()))
                .findFirst()
                .orElseThrow();
        try {
            procedure.steps().accept(new Random(step.seed()));
            site.judge().awaitGreen();
        } catch (Finding finding) {
            findings.add(step.procedure() + " (site-" + installations + "): " + finding.getMessage());
            journal.note("FINDING in " + findings.get(findings.size() - 1));
            return false;
        }
        occurred.merge(step.procedure(), 1, Integer::sum);
        return true;
    }

    private List<Procedure> upgrade(Site site) {
        return new StoreProcedures(site).upgradeTo(release);
    }

    /** With {@code old.build}, the seeds in {@code system.old-seeds} begin on it; by default, all do. */
    private Release firstRelease() {
        boolean upgrades = listed("system.old-seeds")
                .map(seeds -> seeds.contains(Long.toString(seed)))
                .orElse(true);
        return Release.previous().filter(previous -> upgrades).orElse(release);
    }

    private static List<String> selected(List<String> all, List<String> prelude) {
        List<String> selected = new ArrayList<>(listed("system.procedures").orElse(all));
        selected.removeAll(prelude);
        assertThat(all)
                .as("the procedures from which system.procedures selects")
                .containsAll(selected);
        return selected;
    }

    private static Optional<List<String>> listed(String property) {
        return Optional.ofNullable(System.getProperty(property)).map(list -> List.of(list.split(",")));
    }

    private static List<String> names(List<Procedure> procedures) {
        return procedures.stream().map(Procedure::name).toList();
    }

    private String command() {
        return "./check faults SystemIT -Dsystem.seed=" + seed
                + System.getProperties().stringPropertyNames().stream()
                        .filter(name -> name.matches("old\\.build|system\\.(?!seed).*"))
                        .sorted()
                        .map(name -> " -D" + name + "=" + System.getProperty(name))
                        .collect(Collectors.joining());
    }

    private static boolean isOnPath(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }
}
