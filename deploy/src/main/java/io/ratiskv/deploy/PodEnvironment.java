package io.ratiskv.deploy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads environment variables and collects all their errors, so that an operator can correct the manifest in one pass.
 */
public final class PodEnvironment {
    private final Map<String, String> variables;
    private final List<String> problems = new ArrayList<>();

    public PodEnvironment(Map<String, String> variables) {
        this.variables = variables;
        // The chart takes this variable from a ConfigMap of the store's former name, if that exists.
        if (variables.containsKey("FORMER_MEMBERS")) {
            problems.add("FORMER_MEMBERS is set: this namespace has a store with the release's name, and 'defaults'"
                    + " would replace it with an empty one of another name. Set distinctNames=false to keep the store,"
                    + " or true for a new one");
        }
    }

    /** Returns the value of a variable that must match a pattern, or an empty string after recording an error. */
    public String text(String variable, Pattern form, String formInWords) {
        String value = variables.get(variable);
        if (value == null || value.isBlank()) {
            problems.add(variable + " is not set; it has to be " + formInWords);
            return "";
        }
        if (!form.matcher(value).matches()) {
            problems.add(variable + " = \"" + value + "\" is not " + formInWords);
            return "";
        }
        return value;
    }

    /** Returns the value of a variable that must be a number within bounds, or {@code min} after recording an error. */
    public int number(String variable, int min, int max) {
        String words = "a number from " + min + " to " + max;
        String value = text(variable, Pattern.compile("-?\\d{1,9}"), words);
        if (value.isEmpty()) {
            return min;
        }
        int number = Integer.parseInt(value);
        if (number < min || number > max) {
            problems.add(variable + " = \"" + value + "\" is not " + words);
            return min;
        }
        return number;
    }

    /** Throws {@link PodProblems} if an error was recorded. */
    public void throwIfAnyProblem() {
        if (!problems.isEmpty()) {
            throw new PodProblems(problems);
        }
    }
}
