package io.ratiskv.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks that the order of the components in an overlay has no effect. */
class ComponentOrderTest {
    private static final List<String> COMPONENTS = List.of(
            "archive",
            "assigned-user",
            "backup-job",
            "cert-manager",
            "gateway",
            "restore",
            "second-gateway",
            "security",
            "service-monitor");

    @Test
    void any_two_components_give_the_same_manifests_in_either_order() {
        for (int i = 0; i < COMPONENTS.size(); i++) {
            for (String other : COMPONENTS.subList(0, i)) {
                String one = COMPONENTS.get(i);
                assertThat(render(List.of(one, other)))
                        .as("%s and %s", one, other)
                        .containsExactlyElementsOf(render(List.of(other, one)));
            }
        }
    }

    @Test
    void the_components_that_follow_security_use_tls() {
        assertThat(render(List.of("security", "backup-job", "archive", "gateway", "service-monitor")))
                .containsExactlyElementsOf(
                        render(List.of("service-monitor", "gateway", "archive", "backup-job", "security")))
                .contains("ServiceMonitor/kv/spec/endpoints/0/scheme=https")
                .anyMatch(line -> line.startsWith("CronJob") && line.endsWith("=backup-tls"));
    }

    private static Set<String> render(List<String> components) {
        List<String> directories = new ArrayList<>(List.of("overlays/three"));
        components.forEach(component -> directories.add("components/" + component));
        return Normalized.lines(Overlay.render(directories.toArray(String[]::new)));
    }
}
