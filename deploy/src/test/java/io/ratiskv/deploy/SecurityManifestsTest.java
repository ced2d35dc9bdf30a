package io.ratiskv.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ratiskv.server.config.ServerConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the components of a secured cluster are consistent with each other. */
class SecurityManifestsTest {
    private static final String[] ALL = {
        "overlays/three",
        "components/archive",
        "components/backup-job",
        "components/service-monitor",
        "components/security",
        "components/cert-manager"
    };

    private final List<ObjectNode> objects = Overlay.render(ALL);

    @Test
    void every_object_matches_its_kubernetes_schema() {
        assertThat(objects)
                .hasSizeGreaterThan(15)
                .allSatisfy(object -> assertThat(Schema.faults(object)).isEmpty());
    }

    @Test
    void security_renders_without_the_backup_and_monitoring_components() {
        assertThat(Overlay.render("overlays/three", "components/security"))
                .hasSameSizeAs(Overlay.render("overlays/three"))
                .allSatisfy(object -> assertThat(Schema.faults(object)).isEmpty());
    }

    @Test
    void the_member_certificate_covers_every_dns_name_used_to_reach_the_members() {
        List<String> names = texts(find("Certificate", "kv-tls").at("/spec/dnsNames"));
        String[] flags = PodSettings.from(Map.of(
                        "POD_NAME", "kv-1",
                        "POD_NAMESPACE", "default",
                        "HEADLESS_SERVICE", "kv-headless",
                        "CLUSTER_ID", "kv",
                        "FIRST_MEMBERS", "3",
                        "DATA_DIRECTORY", "/data/member"))
                .flags()
                .toArray(String[]::new);
        assertThat(ServerConfig.parse(flags, Map.of()).cluster().members())
                .hasSize(3)
                .allSatisfy(member -> {
                    String host = member.client().host();
                    assertThat(names).contains("*" + host.substring(host.indexOf('.')));
                });
        assertThat(names)
                .as("the backup job's and Prometheus' name for the members")
                .contains(
                        "kv",
                        find("ServiceMonitor", "kv")
                                .at("/spec/endpoints/0/tlsConfig/serverName")
                                .asText());
    }

    @Test
    void the_member_certificate_covers_every_dns_form_of_the_service_name() {
        assertThat(texts(find("Certificate", "kv-tls").at("/spec/dnsNames")))
                .contains("kv", "kv.default", "kv.default.svc", "kv.default.svc.cluster.local")
                .contains("*.kv-headless.default.svc.cluster.local");
    }

    @Test
    void while_a_cluster_is_being_secured_only_the_members_change() {
        List<String> plain = List.of(
                "overlays/three",
                "components/gateway",
                "components/archive",
                "components/backup-job",
                "components/service-monitor");
        List<ObjectNode> before = Overlay.render(plain.toArray(String[]::new));
        List<ObjectNode> during = Overlay.render(
                Stream.concat(plain.stream(), Stream.of("components/securing")).toArray(String[]::new));

        assertThat(during.stream().filter(object -> !before.contains(object)).map(Overlay::id))
                .containsExactlyInAnyOrder("StatefulSet/kv", "Service/kv-headless");
        assertThat(during.toString())
                .contains("RATISKV_SECURITY_ACCEPT_PLAINTEXT")
                .doesNotContain("HTTPS");
    }

    @Test
    void user_certificates_have_another_ca_than_members_and_cannot_authenticate_a_server() {
        JsonNode member = find("Certificate", "kv-tls");
        for (String user : List.of("backup", "monitoring")) {
            JsonNode certificate = find("Certificate", user + "-tls");
            assertThat(authority(certificate)).isNotEqualTo(authority(member));
            assertThat(texts(certificate.at("/spec/usages"))).doesNotContain("server auth");
            assertThat(certificate.at("/spec/commonName").asText()).isEqualTo(user);
        }
        assertThat(texts(member.at("/spec/usages"))).contains("server auth", "client auth");
    }

    @Test
    void certificates_are_short_lived_and_keys_are_of_the_form_that_members_read() {
        for (ObjectNode object : objects) {
            if (object.path("kind").asText().equals("Certificate")) {
                assertThat(object.at("/spec/privateKey/encoding").asText()).isEqualTo("PKCS8");
                boolean authority = object.at("/spec/isCA").asBoolean();
                assertThat(object.at("/spec/duration").asText()).isEqualTo(authority ? "87600h" : "2160h");
                assertThat(object.at("/spec/privateKey/rotationPolicy").asText())
                        .isEqualTo(authority ? "Never" : "Always");
            }
        }
    }

    @Test
    void every_mounted_secret_is_created_and_no_ca_key_is_mounted() {
        TreeSet<String> made = new TreeSet<>();
        for (ObjectNode object : objects) {
            made.addAll(object.findValuesAsText("secretName"));
        }
        JsonNode archiver = find("Deployment", "kv-archiver").at("/spec/template/spec");
        assertThat(volume(archiver, "certificates")).isEqualTo(volume(backup(), "certificates"));
        for (JsonNode pod : List.of(member(), backup(), archiver)) {
            JsonNode volume = volume(pod, "certificates");
            assertThat(volume.at("/projected/sources")).isNotEmpty().allSatisfy(source -> {
                String secret = source.at("/secret/name").asText();
                assertThat(made).contains(secret);
                if (secret.endsWith("-ca")) {
                    assertThat(source.at("/secret/items").findValuesAsText("key"))
                            .containsExactly("ca.crt");
                }
            });
            JsonNode container = pod.at("/containers/0");
            assertThat(container.path("volumeMounts")).noneMatch(mount -> mount.has("subPath"));
            assertThat(container.path("volumeMounts").toString())
                    .contains("\"name\":\"certificates\",\"mountPath\":\"/etc/ratis-kv/tls\"");
            assertThat(container.path("env").toString())
                    .contains("\"name\":\"KVCTL_CERTIFICATES\",\"value\":\"/etc/ratis-kv/tls\"");
        }
        assertThat(volume(backup(), "certificates").findValuesAsText("path"))
                .containsExactlyInAnyOrder("tls.crt", "tls.key", "ca.crt");
        assertThat(volume(member(), "certificates").findValuesAsText("path")).containsExactly("clients-ca.crt");
    }

    @Test
    void security_does_not_change_the_probes() {
        JsonNode plain = Overlay.render("overlays/three").stream()
                .filter(object -> object.path("kind").asText().equals("StatefulSet"))
                .findFirst()
                .orElseThrow()
                .at("/spec/template/spec/containers/0");
        for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
            assertThat(member().at("/containers/0").path(probe)).isNotEmpty().isEqualTo(plain.path(probe));
        }
    }

    @Test
    void monitoring_reaches_the_metrics_over_tls_and_the_probes_are_unreachable() {
        JsonNode ingress = find("NetworkPolicy", "kv").at("/spec/ingress");
        assertThat(ingress.findValuesAsText("port")).contains("metrics").doesNotContain("http");
        assertThat(ingress)
                .filteredOn(rule -> rule.path("ports").toString().contains("metrics"))
                .singleElement()
                .satisfies(rule -> assertThat(rule.path("from").toString()).contains("ratis-kv/monitoring"));
        JsonNode endpoint = find("ServiceMonitor", "kv").at("/spec/endpoints/0");
        assertThat(endpoint.path("scheme").asText()).isEqualTo("https");
        assertThat(endpoint.path("port").asText()).isEqualTo("metrics");
        assertThat(find("Service", "kv-headless").at("/spec/ports").toString()).contains("\"port\":7400");
        assertThat(member().at("/containers/0/ports").toString()).contains("\"containerPort\":7400");
    }

    private String authority(JsonNode certificate) {
        String issuer = certificate.at("/spec/issuerRef/name").asText();
        return find("Issuer", issuer).at("/spec/ca/secretName").asText();
    }

    private JsonNode member() {
        return find("StatefulSet", "kv").at("/spec/template/spec");
    }

    private JsonNode backup() {
        return find("CronJob", "kv-backup").at("/spec/jobTemplate/spec/template/spec");
    }

    private static JsonNode volume(JsonNode pod, String name) {
        for (JsonNode volume : pod.path("volumes")) {
            if (volume.path("name").asText().equals(name)) {
                return volume;
            }
        }
        throw new AssertionError("no volume " + name);
    }

    private JsonNode find(String kind, String name) {
        return objects.stream()
                .filter(object -> object.path("kind").asText().equals(kind))
                .filter(object -> object.at("/metadata/name").asText().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + kind + " " + name));
    }

    private static List<String> texts(JsonNode list) {
        List<String> texts = new ArrayList<>();
        list.forEach(text -> texts.add(text.asText()));
        return texts;
    }
}
