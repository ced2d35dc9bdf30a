package io.ratiskv.server.http;

/**
 * The result of one health check.
 *
 * @param name the name of the check, in kebab case
 * @param detail a short description of the finding, for an operator who investigates a failed probe
 */
public record Check(String name, boolean passed, String detail) {
    public static Check of(String name, boolean passed, String detail) {
        return new Check(name, passed, detail);
    }
}
