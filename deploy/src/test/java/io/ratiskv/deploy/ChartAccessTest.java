package io.ratiskv.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Renders the values with which the manual installs a secured cluster and adds a service. */
@Tag("extended")
class ChartAccessTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"hooks", "apply"})
    void a_changed_file_runs_in_a_new_job_that_is_no_hook_and_restarts_no_member(String mode) throws Exception {
        String values = example("Install", 1) + example("Add a service", 1) + "rollOut: {mode: " + mode + "}";
        List<ObjectNode> before = new Renderer(directory).chart(values);
        List<ObjectNode> after = new Renderer(directory).chart(values.replace("read-write", "read"));

        assertThat(after).allSatisfy(object -> assertThat(Schema.faults(object)).isEmpty());
        assertThat(find(after, "StatefulSet/kv").path("spec"))
                .isEqualTo(find(before, "StatefulSet/kv").path("spec"));
        JsonNode files = find(after, "ConfigMap/kv-apply-file").path("data");
        String file = files.fieldNames().next();
        assertThat(files.path(file).asText()).startsWith("roles:\n").contains("\n  orders: {read: [orders/*]}\n");
        String rollOut = find(after, "StatefulSet/kv")
                .at("/metadata/annotations/ratis-kv~1roll-out")
                .asText();
        JsonNode job = find(after, mode.equals("hooks") ? "Job/kv-apply-.+" : "Job/" + rollOut + "-apply");
        assertThat(job.toString())
                .contains(file, "--prune", "KVCTL_CERTIFICATES")
                .doesNotContain("helm.sh/hook");
        assertThat(before.toString())
                .doesNotContain(file, job.at("/metadata/name").asText());
        if (mode.equals("hooks")) {
            assertThat(find(after, "Job/kv-apply").toString()).contains(file, "post-upgrade");
            assertThat(job.toString()).contains("FailJob", "\"restartPolicy\":\"Never\"");
        }
    }

    @Test
    void members_reach_the_api_server_and_accept_the_audience_of_the_application() throws Exception {
        List<ObjectNode> store = new Renderer(directory).chart(example("Install", 1));
        List<ObjectNode> application =
                Overlay.read(Files.writeString(directory.resolve("application.yaml"), example("Add a service", 2)));

        assertThat(application)
                .allSatisfy(object -> assertThat(Schema.faults(object)).isEmpty());
        JsonNode audience = find(application, "Deployment/api").findValue("audience");
        assertThat(find(store, "StatefulSet/kv").toString())
                .contains(
                        "JWT_AUDIENCE\",\"value\":" + audience,
                        "JWT_KUBERNETES",
                        "serviceAccountToken",
                        "/var/run/secrets/kubernetes.io/serviceaccount");
        assertThat(find(store, "NetworkPolicy/kv").at("/spec/egress").findValuesAsText("port"))
                .contains("443", "6443");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            https://a.example/x, https://b.example | {} | 443
            https://a.example=https://b.example:8443/k?v=1 | {} | 8443
            https://a.example=/etc/keys.json | {} | ''
            https://192.0.2.1:444,a=https://[2001:db8::1] | {} | 444 192.0.2.1/32 443 2001:db8::1/128
            https://a.login.svc:8443,https://a.b.svc.example | {} | 8443 login 443
            https://a.example | issuerEgress: [] | ''
            https://192.0.2.1 | apiServerEgress: [{ports: [{port: 443}]}] | 443 443 192.0.2.1/32
            https://a.example | issuerEgress: [{ports: [{port: 3128}]}] | 3128
            https://a.example,https://b.example:8443 | apiServerEgress: [{ports: [{port: 443}]}] | 443 8443
            https://a.example | apiServerEgress: [{to: [{ipBlock: {cidr: 192.0.2.0/24}}]}] | 192.0.2.0/24
            """)
    void members_reach_their_issuers_and_nothing_else(String issuers, String policy, String opened) throws Exception {
        String values = example("Install", 1).replace("serviceAccountLogin: true", "")
                + "settings: {security.jwt.issuers: '" + issuers + "'}\nnetworkPolicy:\n  " + policy;

        JsonNode egress =
                find(new Renderer(directory).chart(values), "NetworkPolicy/kv").at("/spec/egress");

        List<String> found = new ArrayList<>();
        // The first rule is for the members, and the last two are for DNS.
        for (int i = 1; i < egress.size() - 2; i++) {
            for (String field : List.of("port", "cidr", "kubernetes.io/metadata.name")) {
                found.addAll(egress.get(i).findValuesAsText(field));
            }
        }
        assertThat(String.join(" ", found)).isEqualTo(opened);
    }

    @Test
    void the_notes_warn_of_an_issuer_whose_port_is_restricted() throws Exception {
        String values = example("Install", 1) + "settings: {security.jwt.issuers: 'https://a.example'}\n";
        Renderer renderer = new Renderer(directory);

        assertThat(renderer.notes(values + "networkPolicy: {apiServerEgress: [{ports: [{port: 443}]}]}"))
                .contains("issuerEgress");
    }

    @Test
    void the_notes_warn_of_issuers_that_the_chart_cannot_read() throws Exception {
        String values = example("Install", 1)
                + "extraEnv: [{name: RATISKV_SECURITY_JWT_ISSUERS, valueFrom: {secretKeyRef: {name: a, key: b}}}]\n";

        assertThat(new Renderer(directory).notes(values)).contains("valueFrom");
    }

    @Test
    void an_audience_in_the_settings_adds_to_that_of_the_chart() throws Exception {
        String values = example("Install", 1) + "settings: {security.jwt.audience: web}";

        assertThat(find(new Renderer(directory).chart(values), "StatefulSet/kv").toString())
                .contains("JWT_AUDIENCE\",\"value\":\"web,kv.shop.svc\"");
    }

    private static String example(String heading, int number) throws IOException {
        String section =
                Files.readString(Path.of("../docs/operate/kubernetes.md")).split("## " + heading, -1)[1];
        return section.split("```yaml", -1)[number].split("```", -1)[0];
    }

    private static JsonNode find(List<ObjectNode> objects, String id) {
        return objects.stream()
                .filter(object -> Overlay.id(object).matches(id))
                .findFirst()
                .orElseThrow();
    }
}
