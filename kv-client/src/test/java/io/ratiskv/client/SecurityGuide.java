package io.ratiskv.client;

import java.nio.file.Path;

/** The example of docs/operate/security.md. */
final class SecurityGuide {
    private SecurityGuide() {}

    static String password() {
        return "";
    }

    static void clients() {
        KvClient report = KvClient.builder()
                .endpoints("host1:7100", "host2:7100", "host3:7100")
                .trust(Path.of("/etc/report/ca.crt"))
                .login("report", () -> password())
                .build();
        report.close();
    }
}
