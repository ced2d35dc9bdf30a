package io.ratiskv.cli.session;

/** Runs one kvctl command line with a given console and returns its exit code. */
@FunctionalInterface
public interface CommandRunner {
    int run(Console console, ClientFactory clients, String... arguments);
}
