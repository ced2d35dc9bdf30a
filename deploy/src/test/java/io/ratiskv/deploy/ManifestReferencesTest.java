package io.ratiskv.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks names and references in the manifests. Kubernetes would reject such errors, or never run the pod, even though
 * every field has the right type.
 */
class ManifestReferencesTest {
    /** RFC 1123, as Kubernetes has it for objects that others find by DNS. */
    private static final String LABEL = "[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?";

    /** RFC 6335, which ports follow. */
    private static final String PORT = "(?=.*[a-z])[a-z0-9]([-a-z0-9]{0,13}[a-z0-9])?";

    private static final int MODE_MAX = 0777;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "overlays/three",
                "overlays/five",
                "overlays/three components/restore",
                "overlays/three components/second-gateway components/gateway components/securing",
                "overlays/three components/gateway components/service-monitor",
                "overlays/three components/gateway components/service-monitor components/security",
                "overlays/three components/archive components/service-monitor components/security",
                "overlays/three components/backup-job components/service-monitor",
                "overlays/three components/backup-job components/service-monitor components/security components/cert-manager"
            })
    void names_are_valid_and_references_resolve(String overlays) {
        assertThat(faults(Overlay.render(overlays.split(" ")))).isEmpty();
    }

    @Test
    void an_invalid_name_and_a_dangling_reference_are_detected() {
        List<ObjectNode> objects = Overlay.render("overlays/three", "components/security");
        ObjectNode pod = (ObjectNode) objects.stream()
                .filter(object -> object.path("kind").asText().equals("StatefulSet"))
                .findFirst()
                .orElseThrow()
                .at("/spec/template/spec");
        ((ObjectNode) pod.at("/containers/0/ports/0")).put("name", "a-name-that-is-too-long");
        ((ObjectNode) pod.at("/volumes/0")).put("name", "other");

        assertThat(faults(objects))
                .anyMatch(fault -> fault.contains("a-name-that-is-too-long"))
                .anyMatch(fault -> fault.contains("mounts"));
    }

    static List<String> faults(List<ObjectNode> objects) {
        List<String> faults = new ArrayList<>();
        Set<String> portsOfPods = new HashSet<>();
        Set<String> names = new HashSet<>();
        for (ObjectNode object : objects) {
            String name = object.path("kind").asText() + " "
                    + object.at("/metadata/name").asText();
            expect(faults, object.at("/metadata/name").asText().matches(LABEL), name + " has no valid name");
            expect(faults, names.add(name), name + " is there twice");
            for (JsonNode mode : object.findValues("defaultMode")) {
                expect(faults, mode.asInt() >= 0 && mode.asInt() <= MODE_MAX, name + " has mode " + mode);
            }
            for (JsonNode pod : object.findParents("containers")) {
                pod(faults, name, object, pod, portsOfPods);
            }
        }
        for (ObjectNode object : objects) {
            if (object.path("kind").asText().equals("Service")) {
                for (JsonNode port : object.at("/spec/ports")) {
                    String target =
                            port.path("targetPort").asText(port.path("port").asText());
                    boolean known = target.matches("[0-9]+") || portsOfPods.contains(target);
                    expect(faults, known, object.at("/metadata/name").asText() + " leads to no port " + target);
                }
            }
        }
        return faults;
    }

    private static void pod(List<String> faults, String name, ObjectNode object, JsonNode pod, Set<String> allPorts) {
        Set<String> volumes = new HashSet<>();
        pod.path("volumes").forEach(volume -> volumes.add(volume.path("name").asText()));
        object.at("/spec/volumeClaimTemplates")
                .forEach(claim -> volumes.add(claim.at("/metadata/name").asText()));
        List<JsonNode> containers = new ArrayList<>();
        pod.path("initContainers").forEach(containers::add);
        pod.path("containers").forEach(containers::add);
        for (JsonNode container : containers) {
            Set<String> ports = new HashSet<>();
            for (JsonNode port : container.path("ports")) {
                String called = port.path("name").asText();
                expect(faults, called.matches(PORT), name + " has a port " + called);
                expect(faults, ports.add(called), name + " has two ports " + called);
            }
            allPorts.addAll(ports);
            Set<String> places = new HashSet<>();
            for (JsonNode mount : container.path("volumeMounts")) {
                String volume = mount.path("name").asText();
                expect(faults, volumes.contains(volume), name + " mounts " + volume + ", which is no volume");
                expect(faults, places.add(mount.path("mountPath").asText()), name + " mounts twice at one place");
            }
            for (JsonNode probe : container.findValues("httpGet")) {
                String port = probe.path("port").asText();
                expect(faults, ports.contains(port) || port.matches("[0-9]+"), name + " probes no port " + port);
            }
        }
    }

    private static void expect(List<String> faults, boolean holds, String fault) {
        if (!holds) {
            faults.add(fault);
        }
    }
}
