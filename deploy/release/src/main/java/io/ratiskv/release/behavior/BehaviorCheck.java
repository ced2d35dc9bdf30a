package io.ratiskv.release.behavior;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Runs the tests of earlier releases, and compares their results with {@code releases.txt}. The script
 * {@code check-behavior} builds the checkout and documents the arguments. Exits with 1 if a result is unexpected, and
 * with 2 if no test ran.
 */
public final class BehaviorCheck {
    private BehaviorCheck() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(args));
        boolean isDryRun = words.remove("--list");
        Path checkout = Path.of("").toAbsolutePath();
        List<String> problems = new ArrayList<>();
        int tests = 0;
        List<Release> releases = Release.parse(Files.readString(checkout.resolve("deploy/release/releases.txt")));
        Collections.reverse(releases);
        RepeatedTests repeated = new RepeatedTests();
        if (words.isEmpty() || words.get(0).equals("all")) {
            ReleasedTests.recordCheckout(checkout, repeated, test -> isRequested(test, words));
        }
        for (Release release : releases) {
            if (!words.isEmpty() && !List.of("all", release.version()).contains(words.get(0))) {
                continue;
            }
            System.out.println("Release " + release.version());
            ReleasedTests released = new ReleasedTests(checkout, release, repeated, isDryRun);
            List<String> request = words.stream().map(released::directoryOf).toList();
            Predicate<String> isRequested = test -> isRequested(test, request);
            Map<String, Boolean> passed = released.run(isRequested);
            release.differences().forEach((test, reason) -> {
                if (!passed.getOrDefault(test, true)) {
                    System.out.println("expected  " + test + ": " + reason);
                }
            });
            if (!isDryRun) {
                long failed = passed.values().stream().filter(result -> !result).count();
                System.out.println(
                        "Release " + release.version() + ": " + passed.size() + " tests ran, " + failed + " failed");
                problems.addAll(release.problems(passed, isRequested));
                tests += passed.size();
            }
        }
        if (!problems.isEmpty()) {
            problems.forEach(System.err::println);
            System.err.println("Restore the released behavior, or correct deploy/release/releases.txt.");
            System.exit(1);
        } else if (tests == 0 && !isDryRun) {
            System.err.println("No test has run: " + words + " matches none, or only those that are left out above.");
            System.exit(2);
        }
    }

    /** @param words a release, a module and classes, as far as the command line names them */
    static boolean isRequested(String test, List<String> words) {
        String[] parts = test.split("[ #$]");
        return (words.size() < 2 || words.get(1).replaceFirst("/$", "").equals(parts[0]))
                && (words.size() < 3 || words.subList(2, words.size()).contains(parts[1]));
    }
}
