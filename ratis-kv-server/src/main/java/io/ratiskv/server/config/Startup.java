package io.ratiskv.server.config;

import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.protocol.settings.ConfigProblems;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The result of parsing the command line: either a configuration to start with, or only text to print.
 *
 * @param config the configuration; if empty, the process prints {@code text} and exits with code 0
 * @param text the text for standard output: the table of settings, the help, an example or the version
 */
public record Startup(Optional<ServerConfig> config, String text) {
    private static final Set<String> HELP = Set.of("--help", "-h");
    private static final Set<String> VERSION = Set.of("--version", "-V");
    private static final String EXAMPLE = "--example-config";
    private static final String CHECK = "--check-config";

    /**
     * Parses the command line and the environment.
     *
     * @param version the version that {@code --version} prints
     * @param limits the memory limits of this process
     * @throws ConfigProblems with all problems that were found; the caller prints its message to standard error and
     *     exits with code 2
     */
    public static Startup read(String[] args, Map<String, String> env, String version, MemoryPlan.Limits limits) {
        List<String> words = Arrays.asList(args);
        if (words.stream().anyMatch(HELP::contains)) {
            return new Startup(Optional.empty(), ConfigReference.help(version));
        }
        if (words.stream().anyMatch(VERSION::contains)) {
            return new Startup(Optional.empty(), "ratis-kv-server " + version + "\n");
        }
        if (words.contains(EXAMPLE)) {
            return new Startup(Optional.empty(), ConfigReference.example(ServerConfig.SETTINGS));
        }
        String[] rest = words.stream().filter(word -> !word.equals(CHECK)).toArray(String[]::new);
        ServerConfig config = ServerConfig.parse(rest, env, limits);
        Optional<String> heap = MemoryConfig.problem(config.memory());
        String table =
                ConfigReference.table(ServerConfig.SETTINGS, MemoryConfig.planned(config.settings(), config.memory()));
        if (words.contains(CHECK)) {
            String unless = heap.map(
                            problem -> "With the heap of this JVM, the member would not start: " + problem + ".\n")
                    .or(() -> MemoryConfig.warning(config.memory()).map(warning -> warning + "\n"))
                    .orElse("");
            return new Startup(Optional.empty(), table + "The configuration is valid.\n" + unless);
        }
        if (heap.isPresent()) {
            throw new ConfigProblems(List.of(heap.get()));
        }
        return new Startup(Optional.of(config), table);
    }
}
