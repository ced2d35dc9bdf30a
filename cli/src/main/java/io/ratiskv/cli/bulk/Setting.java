package io.ratiskv.cli.bulk;

import java.util.regex.Pattern;

/**
 * One application setting.
 *
 * @param line its line in the file, starting at 1
 */
record Setting(String name, String value, long line) {
    private static final Pattern FROM_FIRST_INDEX = Pattern.compile("\\[\\d+].*", Pattern.DOTALL);

    /** The name of the outermost list that contains this setting, or its own name: {@code servers} of {@code servers[0].url}. */
    String root() {
        return FROM_FIRST_INDEX.matcher(name).replaceFirst("");
    }

    boolean isInList() {
        return !root().equals(name);
    }
}
