package io.ratiskv.release.behavior;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * A section of {@code releases.txt}.
 *
 * @param differences the wrong result that each listed test expects, by {@code MODULE CLASS#METHOD}
 * @param exclusions why a test that the compiler selects does not test the behavior of programs
 */
record Release(String version, String commit, Map<String, String> differences, Map<String, String> exclusions) {
    /** The working tree, which is newer than all releases. */
    static final Release CHECKOUT = new Release("checkout", "", Map.of(), Map.of());

    static List<Release> parse(String text) {
        List<Release> releases = new ArrayList<>();
        // An entry continues on the lines that are indented.
        for (String entry : text.replaceAll("(?m)^#.*", "").strip().split("\n+(?=\\S)")) {
            List<String> lines = entry.lines().map(String::strip).toList();
            String[] words = lines.get(0).split(" +");
            String reason = String.join(" ", lines.subList(1, lines.size())).strip();
            if (words.length == 3 && words[0].equals("release") && reason.isEmpty()) {
                releases.add(new Release(words[1], words[2], new LinkedHashMap<>(), new LinkedHashMap<>()));
            } else if (words.length == 3 && words[0].equals("exclude") && !releases.isEmpty() && !reason.isEmpty()) {
                releases.get(releases.size() - 1).exclusions.put(words[1] + " " + words[2], reason);
            } else if (words.length == 2 && !releases.isEmpty() && !reason.isEmpty()) {
                releases.get(releases.size() - 1).differences.put(words[0] + " " + words[1], reason);
            } else {
                throw new IllegalArgumentException("releases.txt: '" + lines.get(0)
                        + "' is neither a release nor a test of one with its reason on the next line");
            }
        }
        return releases;
    }

    /**
     * Returns the results that contradict the list of differences.
     *
     * @param passed whether each test that ran has passed
     * @param isRequested whether a test is in the part of the release that the command line names
     */
    List<String> problems(Map<String, Boolean> passed, Predicate<String> isRequested) {
        List<String> problems = new ArrayList<>();
        passed.forEach((test, hasPassed) -> {
            if (hasPassed == differences.containsKey(test)) {
                problems.add(
                        version + " " + test + (hasPassed ? " is listed, but passes" : " fails, and is not listed"));
            }
        });
        for (String test : differences.keySet()) {
            if (isRequested.test(test) && !passed.containsKey(test)) {
                problems.add(version + " " + test + " is listed, but did not run");
            }
        }
        return problems;
    }
}
