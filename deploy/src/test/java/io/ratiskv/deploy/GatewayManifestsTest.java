package io.ratiskv.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the gateway fits the members' pod, its services, its network policy and Prometheus. */
class GatewayManifestsTest {
    private final List<ObjectNode> base = Overlay.render("overlays/three");
    private final List<ObjectNode> plain =
            Overlay.render("overlays/three", "components/gateway", "components/service-monitor");
    private final List<ObjectNode> secured =
            Overlay.render("overlays/three", "components/gateway", "components/service-monitor", "components/security");

    @Test
    void every_object_matches_its_kubernetes_schema() {
        assertThat(plain).allSatisfy(object -> assertThat(Schema.faults(object)).isEmpty());
        assertThat(secured)
                .allSatisfy(object -> assertThat(Schema.faults(object)).isEmpty());
    }

    @Test
    void the_member_is_unchanged_and_alone_decides_whether_the_pod_is_ready() {
        JsonNode member = container(base, "kv");
        JsonNode gateway = container(plain, "gateway");
        assertThat(container(plain, "kv")).isEqualTo(member);
        assertThat(gateway.path("image")).isEqualTo(member.path("image"));
        assertThat(gateway.path("securityContext")).isEqualTo(member.path("securityContext"));
        assertThat(gateway.has("readinessProbe") || gateway.has("startupProbe")).isFalse();
        assertThat(gateway.at("/livenessProbe/httpGet/path").asText()).isEqualTo("/livez");
    }

    @Test
    void the_gateway_admits_the_clients_of_the_members_and_admits_prometheus_only_with_security() {
        assertThat(admitted(plain)).isEqualTo(find(base, "NetworkPolicy", "kv").at("/spec/ingress/1/from"));
        assertThat(admitted(secured).toString()).contains("ratis-kv/client", "ratis-kv/monitoring");
        for (String service : List.of("kv", "kv-headless")) {
            assertThat(find(plain, "Service", service).at("/spec/ports").findValuesAsText("targetPort"))
                    .contains("client", "gateway");
        }
        assertThat(find(plain, "ServiceMonitor", "kv-gateway").at("/spec/selector/matchLabels"))
                .isEqualTo(find(plain, "Service", "kv-gateway-metrics").at("/metadata/labels"));
    }

    @Test
    void with_security_the_gateway_uses_the_member_certificate_and_is_probed_and_scraped_over_tls() {
        JsonNode gateway = container(secured, "gateway");
        JsonNode member = container(secured, "kv");
        assertThat(named(gateway.path("env"), "RATISKV_SECURITY_CERTIFICATES"))
                .isEqualTo(named(member.path("env"), "RATISKV_SECURITY_CERTIFICATES"));
        assertThat(gateway.path("volumeMounts")).containsExactly(named(member.path("volumeMounts"), "certificates"));
        assertThat(gateway.at("/livenessProbe/httpGet/scheme").asText()).isEqualTo("HTTPS");
        assertThat(find(secured, "ServiceMonitor", "kv-gateway").at("/spec/endpoints/0/tlsConfig"))
                .isEqualTo(find(secured, "ServiceMonitor", "kv").at("/spec/endpoints/0/tlsConfig"));
    }

    @Test
    void security_alone_adds_no_gateway() {
        assertThat(Overlay.render("overlays/three", "components/security").toString())
                .doesNotContain("gateway");
    }

    private static JsonNode admitted(List<ObjectNode> objects) {
        return find(objects, "NetworkPolicy", "kv-gateway").at("/spec/ingress/0/from");
    }

    private static JsonNode container(List<ObjectNode> objects, String name) {
        return named(find(objects, "StatefulSet", "kv").at("/spec/template/spec/containers"), name);
    }

    private static JsonNode named(JsonNode list, String name) {
        return list.valueStream()
                .filter(element -> element.path("name").asText().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static JsonNode find(List<ObjectNode> objects, String kind, String name) {
        return objects.stream()
                .filter(object -> object.path("kind").asText().equals(kind))
                .filter(object -> object.at("/metadata/name").asText().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
