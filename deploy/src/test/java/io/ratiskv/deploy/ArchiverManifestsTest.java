package io.ratiskv.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the archiver fits the members, their network policy and Prometheus. */
class ArchiverManifestsTest {
    private final List<ObjectNode> objects =
            Overlay.render("overlays/three", "components/archive", "components/service-monitor");
    private final JsonNode archiver = find("Deployment", "kv-archiver").at("/spec/template");
    private final JsonNode member = find("StatefulSet", "kv").at("/spec/template");

    @Test
    void the_archiver_uses_the_cluster_id_image_and_security_context_of_the_members() {
        JsonNode container = archiver.at("/spec/containers/0");
        JsonNode ofMember = member.at("/spec/containers/0");
        assertThat(container.path("image")).isEqualTo(ofMember.path("image"));
        assertThat(container.path("securityContext")).isEqualTo(ofMember.path("securityContext"));
        assertThat(ofMember.path("env"))
                .filteredOn(variable -> variable.path("name").asText().equals("CLUSTER_ID"))
                .singleElement()
                .satisfies(id -> assertThat(container.path("command"))
                        .extracting(JsonNode::asText)
                        .contains("--cluster-id=" + id.path("value").asText()));
    }

    @Test
    void prometheus_can_scrape_the_archiver_and_its_labels_differ_from_those_of_the_members() {
        JsonNode labels = archiver.at("/metadata/labels");
        JsonNode service = find("Service", "kv-archiver");
        JsonNode monitor = find("ServiceMonitor", "kv-archiver");
        JsonNode port = archiver.at("/spec/containers/0/ports/0");

        assertThat(labels).isNotEqualTo(member.at("/metadata/labels"));
        assertThat(find("Deployment", "kv-archiver").at("/spec/selector/matchLabels"))
                .isEqualTo(labels);
        assertThat(service.at("/spec/selector")).isEqualTo(labels);
        assertThat(monitor.at("/spec/selector/matchLabels")).isEqualTo(service.at("/metadata/labels"));
        assertThat(monitor.at("/spec/endpoints/0/port")).isEqualTo(service.at("/spec/ports/0/name"));
        assertThat(policy().at("/podSelector/matchLabels")).isEqualTo(labels);
        assertThat(policy().at("/ingress/0/ports/0/port")).isEqualTo(port.path("name"));
        assertThat(archiver.at("/spec/containers/0/command"))
                .extracting(JsonNode::asText)
                .contains("--metrics=0.0.0.0:" + port.path("containerPort"));
    }

    @Test
    void the_archiver_may_connect_only_to_the_client_port_dns_and_https() {
        assertThat(policy().at("/egress/0/to/0/podSelector/matchLabels")).isEqualTo(member.at("/metadata/labels"));
        assertThat(policy().path("egress").findValuesAsText("port"))
                .containsExactly("7100", "53", "53", "443", "5353", "5353");
    }

    private JsonNode policy() {
        return find("NetworkPolicy", "kv-archiver").path("spec");
    }

    private JsonNode find(String kind, String name) {
        return objects.stream()
                .filter(object -> object.path("kind").asText().equals(kind))
                .filter(object -> object.at("/metadata/name").asText().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
