package io.ratiskv.server.http;

import io.ratiskv.server.runtime.JsonStrings;
import java.util.List;
import java.util.stream.Collectors;

/** Renders health checks as text, one per line, or as JSON. */
final class HealthPage {
    private HealthPage() {}

    static String text(List<Check> checks) {
        boolean all = checks.stream().allMatch(Check::passed);
        return (all ? "ok" : "not ok") + "\n"
                + checks.stream()
                        .map(check -> (check.passed() ? "[+] " : "[-] ") + check.name() + ": " + check.detail() + "\n")
                        .collect(Collectors.joining());
    }

    static String json(List<Check> checks) {
        boolean all = checks.stream().allMatch(Check::passed);
        return "{\"ok\":" + all + ",\"checks\":["
                + checks.stream()
                        .map(check -> "{\"name\":" + JsonStrings.quote(check.name()) + ",\"ok\":" + check.passed()
                                + ",\"detail\":" + JsonStrings.quote(check.detail()) + "}")
                        .collect(Collectors.joining(","))
                + "]}\n";
    }
}
