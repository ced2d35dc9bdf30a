package io.ratiskv.jepsen.cluster;

import io.ratiskv.protocol.platform.Platform;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The environment in which a process is started.
 *
 * @param prefix the arguments before its command line, such as {@code ip netns exec NAME}; that program must
 *     {@code exec} the rest
 * @param environment variables in addition to those of this JVM
 */
record ProcessEnvironment(List<String> prefix, Map<String, String> environment) {
    /** The environment of this JVM, unchanged. */
    static final ProcessEnvironment HERE = new ProcessEnvironment(List.of(), Map.of());

    ProcessEnvironment {
        prefix = List.copyOf(prefix);
        environment = Map.copyOf(environment);
    }

    /** In a session of its own, to which Linux gives a share of the processors, as it does to each database session. */
    static ProcessEnvironment inOwnSession() {
        return new ProcessEnvironment(Platform.CURRENT.detach(), Map.of());
    }

    /** In a network namespace. */
    static ProcessEnvironment inNamespace(String name) {
        return new ProcessEnvironment(List.of("ip", "netns", "exec", name), Map.of());
    }

    /** With a preloaded library and the variables that it reads. */
    ProcessEnvironment preloading(String library, Map<String, String> variables) {
        Map<String, String> more = new LinkedHashMap<>(environment);
        more.putAll(variables);
        more.merge("LD_PRELOAD", library, (before, now) -> before + ":" + now);
        return new ProcessEnvironment(prefix, more);
    }

    List<String> commandLine(List<String> own) {
        List<String> line = new ArrayList<>(prefix);
        line.addAll(own);
        return line;
    }
}
