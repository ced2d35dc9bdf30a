package io.ratiskv.cli.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Translates command names from other stores' tools, such as {@code set} and {@code ls}, to kvctl commands. */
public final class Synonyms {
    private static final Map<String, String> NAMES = Map.of(
            "set", "put", "rm", "del", "delete", "del", "remove", "del", "--version", "version", "-V", "version");

    private Synonyms() {}

    /** Returns the equivalent kvctl arguments. Unknown commands are returned unchanged. */
    public static String[] translate(String... arguments) {
        if (arguments.length == 0) {
            return arguments;
        }
        List<String> words = new ArrayList<>(Arrays.asList(arguments));
        String name = words.get(0);
        words.set(0, NAMES.getOrDefault(name, name));
        if (name.equals("get") && words.contains("--prefix")) {
            words.set(0, "range");
        } else if (name.equals("ls")) {
            boolean prefix = words.size() > 1 && !words.get(1).startsWith("-");
            words.set(0, "range");
            words.addAll(List.of(prefix ? "--prefix" : "--all", "--keys-only"));
        }
        return words.toArray(String[]::new);
    }
}
