package io.ratiskv.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the values that adapt the chart's pods to the rules of a namespace. */
@Tag("extended")
class ChartPodsTest {
    private static final String PARTS = """
            security: {enabled: true, certManager: {enabled: true, clientIssuer: kv-users}}
            toolbox: {enabled: true}
            gateway: {enabled: true, MOUNTED}
            backup: {enabled: true, ADDED}
            archive: {enabled: true, target: 's3://a', resources: {limits: {memory: 1280Mi}}, ADDED}
            workers: {a: {args: [b, c], certificateSecret: d, cpu: 3, ADDED}}
            tools: {ADDED}
            extraEnv: [{name: TZ, value: UTC}]
            extraVolumeMounts: [{name: extra, mountPath: /extra}]
            extraVolumes: [{name: extra, emptyDir: {}}]
            """.replace("ADDED", "MOUNTED, extraVolumes: [{name: extra, emptyDir: {}}]")
            .replace(
                    "MOUNTED",
                    "extraEnv: [{name: TZ, value: UTC}], extraVolumeMounts: [{name: extra, mountPath: /extra}]");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nodeSelector: {}                          | any
            nodeSelector: {kubernetes.io/arch: arm64} | arm64
            """)
    void pods_select_an_architecture_only_if_the_values_name_it(String values, String selected) throws Exception {
        assertThat(render(values).stream().flatMap(object -> pods(object).stream()))
                .map(pod -> pod.at("/spec/nodeSelector/kubernetes.io~1arch").asText("any"))
                .containsOnly(selected);
    }

    @Test
    void labels_and_annotations_reach_every_pod_and_rename_the_jobs_that_are_no_hooks() throws Exception {
        List<ObjectNode> objects = render("podLabels: {team: a, ratis-kv/cluster: other}\npodAnnotations: {inject: b}");

        assertThat(objects.stream().flatMap(object -> pods(object).stream()))
                .hasSizeGreaterThan(8)
                .allSatisfy(pod -> {
                    assertThat(pod.at("/metadata/labels/team").asText()).isEqualTo("a");
                    assertThat(pod.at("/metadata/labels/ratis-kv~1cluster").asText())
                            .isEqualTo("kv");
                    assertThat(pod.at("/metadata/annotations/inject").asText()).isEqualTo("b");
                });
        assertThat(objects.stream().map(Overlay::id).filter(id -> id.matches("Job/kv-(users|bind)-.*")))
                .hasSize(2)
                .doesNotContainAnyElementsOf(
                        render("").stream().map(Overlay::id).toList());
    }

    @Test
    void the_labels_and_annotations_of_tools_prevail_in_every_pod_but_the_members() throws Exception {
        String values = "podLabels: {inject: 'true'}\npodAnnotations: {inject: 'true'}";
        List<ObjectNode> objects = new Renderer(directory)
                .chart(
                        PARTS + values,
                        AppliedChartTest.ONLINE,
                        "--set-string=tools.podLabels.inject=false,tools.podAnnotations.inject=false");

        assertThat(objects)
                .allSatisfy(object -> assertThat(pods(object))
                        .flatMap(pod -> pod.path("metadata").findValuesAsText("inject"))
                        .allMatch(String.valueOf(Overlay.id(object).equals("StatefulSet/kv"))::equals));
        assertThat(objects.stream().map(Overlay::id).filter(id -> id.matches("Job/kv-(users|bind)-.*")))
                .hasSize(2)
                .doesNotContainAnyElementsOf(
                        render(values).stream().map(Overlay::id).toList());
    }

    @Test
    void every_part_takes_variables_and_volumes() throws Exception {
        List<ObjectNode> objects = render("");

        assertThat(objects)
                .allSatisfy(object -> assertThat(Schema.faults(object)).isEmpty());
        assertThat(ManifestReferencesTest.faults(objects)).isEmpty();
        assertThat(containers(objects))
                .filteredOn(container -> !container.path("name").asText().matches("bind|shell"))
                .isNotEmpty()
                .allSatisfy(container -> assertThat(container.toString()).contains("\"TZ\"", "/extra"));
    }

    @Test
    void the_cpu_limit_of_the_members_reaches_every_container_and_no_request_exceeds_its_limit() throws Exception {
        List<ObjectNode> objects = render("resources: {limits: {cpu: 500m, memory: 1.5Gi}}");

        assertThat(containers(objects))
                .allMatch(container -> container.at("/resources/limits/cpu").isTextual());
        String member = "StatefulSet/kv/spec/template/spec/containers/kv/resources/";
        assertThat(Normalized.lines(objects))
                .contains(
                        member + "requests/cpu=500m",
                        member + "requests/memory=1.5Gi",
                        member + "limits/ephemeral-storage=512Mi",
                        "Deployment/kv-worker-a/spec/template/spec/containers/worker/resources/limits/cpu=3");
    }

    @Test
    void the_heap_follows_the_memory_limit() throws Exception {
        assertThat(render("clusterId: b\nrecovery: {mode: upload}\nresources: {limits: {memory: 3Gi}}")
                        .toString())
                .contains("--heap=1536m", "-Xmx512m");
    }

    @Test
    void with_a_client_issuer_the_members_trust_its_authority_and_it_issues_only_certificates_of_users()
            throws Exception {
        assertThat(Normalized.lines(render("")))
                .contains(
                        "Certificate/kv-backup-tls/spec/issuerRef/kind=ClusterIssuer",
                        "Certificate/kv-clients-issuer/spec/issuerRef/name=kv-users",
                        "Certificate/kv-tls/spec/issuerRef/name=kv-members",
                        "StatefulSet/kv/spec/template/spec/volumes/certificates/projected/sources/1/secret/name=kv-clients-issuer");
    }

    private List<ObjectNode> render(String values) throws Exception {
        return new Renderer(directory).chart(PARTS + values, "--api-versions=apps/v1/StatefulSet");
    }

    private static List<JsonNode> pods(ObjectNode object) {
        return Stream.of(object, object.at("/spec/template"), object.at("/spec/jobTemplate/spec/template"))
                .filter(pod -> pod.path("spec").has("containers"))
                .toList();
    }

    private static List<JsonNode> containers(List<ObjectNode> objects) {
        return objects.stream()
                .flatMap(object -> object.findParents("image").stream())
                .toList();
    }
}
