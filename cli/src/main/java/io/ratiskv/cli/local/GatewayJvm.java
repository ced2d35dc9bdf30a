package io.ratiskv.cli.local;

import java.util.List;
import java.util.stream.Stream;

/**
 * Builds the command line of a gateway.
 *
 * @param javaOptions additional JVM options, which override the defaults
 * @param settings additional gateway settings, as {@code key=value}
 */
public record GatewayJvm(String classPath, List<String> javaOptions, List<String> settings) {
    static final String OPTIONS_VARIABLE = "RATISKV_GATEWAY_JAVA_OPTS";

    /** Uses the system property that kvctl's launcher script has set. */
    public static GatewayJvm ofProcess(List<String> settings) {
        String classPath = ClassPaths.inProperty("kvctl.gateway.classpath").orElse(null);
        if (classPath == null) {
            throw new LocalClusterException(
                    "this kvctl cannot start gateways: use bin/kvctl of a release or a checkout");
        }
        List<String> javaOptions = Stream.of(
                        System.getenv().getOrDefault(OPTIONS_VARIABLE, "").split("\\s+"))
                .filter(option -> !option.isEmpty())
                .toList();
        return new GatewayJvm(classPath, javaOptions, settings);
    }

    List<String> line(ClusterDirectory directory, ClusterLayout layout, ClusterLayout.Place member, int port) {
        // The members' options suit a gateway too.
        List<String> line = new ServerJvm(classPath, ServerJvm.HEAP, javaOptions, List.of()).detachedJava(List.of());
        line.add("io.ratiskv.gateway.GatewayMain");
        line.add("--gateway.member=" + member.endpoint());
        line.add("--gateway.listen=" + ClusterLayout.HOST + ":" + port);
        if (layout.isSecured()) {
            line.add("--security.certificates=" + directory.certificatesOf(member.id()));
        }
        settings.forEach(setting -> line.add("--" + setting));
        return line;
    }
}
