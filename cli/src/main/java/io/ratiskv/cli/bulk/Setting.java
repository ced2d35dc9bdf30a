package io.ratiskv.cli.bulk;

import java.util.regex.Pattern;

/**
 * One application setting.
 *
 * @param line its line in the file, starting at 1
 */
record Setting(String name, String value, long line) {
    /** A file of settings is held in memory. This many are the most keys that one command can change. */
    private static final int PER_FILE_MAX = 100_000;

    private static final Pattern FROM_FIRST_INDEX = Pattern.compile("\\[\\d+].*", Pattern.DOTALL);

    /** Refuses a file as soon as too many of its settings have been read. */
    static void checkCount(long count) throws BadRowException {
        if (count > PER_FILE_MAX) {
            throw new BadRowException("the file has more than " + PER_FILE_MAX
                    + " settings: split it, or load the data as CSV or JSON rows");
        }
    }

    /** The name of the outermost list that contains this setting, or its own name: {@code servers} of {@code servers[0].url}. */
    String root() {
        return FROM_FIRST_INDEX.matcher(name).replaceFirst("");
    }

    boolean isInList() {
        return !root().equals(name);
    }
}
