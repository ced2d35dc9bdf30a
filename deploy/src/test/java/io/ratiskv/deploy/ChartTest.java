package io.ratiskv.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.config.StorageConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what the chart has beyond the Kustomize manifests. {@code ./check kubernetes} runs it on a cluster. */
@Tag("extended")
class ChartTest {
    private static final String EVERYTHING = """
            gateway: {enabled: true, port: 2479}
            backup: {enabled: true}
            archive: {enabled: true, target: /archive/new, claim: archive, keySecret: key}
            monitoring: {serviceMonitor: true, rules: true, labels: {release: prometheus}}
            workers:
              orders: {args: [sync, run, /config/sync.yaml], files: {sync.yaml: ""}, secrets: [db], certificateSecret: sync-tls}
            toolbox: {enabled: true, backups: true}
            image: {pullSecrets: [registry]}
            nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: []}
            tolerations: [{key: dedicated, operator: Exists}]
            priorityClassName: storage
            clusterId: kv-2
            apply: {file: 'queues: {orders: {}}'}
            """;

    private static final String SECURED = "security: {enabled: true, certManager: {enabled: true, users: [sync]}}\n";

    @TempDir
    Path directory;

    private Renderer renderer;

    @BeforeEach
    void create_the_renderer() {
        renderer = new Renderer(directory);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "members: 5\nantiAffinity: preferred\nzoneSpread: required",
                SECURED,
                SECURED + "rollOut: {mode: hooks}",
                "members: 1\nsecurity: {enabled: true, certManager: {enabled: true, clientIssuer: kv-users}}",
                "security: {enabled: true, acceptPlaintext: true, secrets: {members: kv-tls}}",
                "recovery: {mode: restore, to: '2026-03-02T14:05:00Z', source: {target: 's3://a/b', secret: s3, caSecret: ca}}",
                "recovery: {mode: upload}",
                "recovery: {mode: relocate}",
                "recovery: {mode: promote, toIndex: 12345678, source: {target: 's3://a/b', keySecret: key}}"
            })
    void every_object_matches_its_schema_and_every_pod_is_restricted(String values) throws Exception {
        List<ObjectNode> objects = renderer.chart(EVERYTHING + values);

        assertThat(objects)
                .allSatisfy(object -> assertThat(Schema.faults(object)).isEmpty());
        assertThat(ManifestReferencesTest.faults(objects)).isEmpty();
        assertThat(objects.toString()).as("a number in exponent notation").doesNotContain("e+0");
        assertThat(pods(objects)).allSatisfy(pod -> {
            assertThat(pod.at("/securityContext/runAsNonRoot").asBoolean()).isTrue();
            assertThat(pod.at("/imagePullSecrets/0/name").asText()).isEqualTo("registry");
            assertThat(pod.at("/nodeSelector/kubernetes.io~1os").asText()).isEqualTo("linux");
            assertThat(pod.findParents("image"))
                    .allMatch(container -> container
                            .at("/securityContext/readOnlyRootFilesystem")
                            .asBoolean());
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            members: 4                                              | An even number
            members: 7                                              | Use 3
            resources: {limits: {memory: 900M}}                     | less than 896Mi
            resources: {requests: {cpu: 2}, limits: {cpu: 1500m}}   | exceeds the limit
            extraEnv: [{name: CLUSTER_ID, value: other}]            | is derived
            extraEnv: [{name: MALLOC_ARENA_MAX, value: '4'}]        | remove it from extraEnv
            extraVolumes: [{name: data, emptyDir: {}}]              | another name in extraVolumes
            memory: 512Mi                                           | less than 896Mi
            memory: 2G                                              | memory
            storage: {quota: 9Gi}                                   | needs 23040Mi
            backup: {enabled: true, size: 100Gi}                    | need 212992Mi
            security: {enabled: true}                               | needs certificates
            security: {certManager: {enabled: true}}                | open to everyone
            {security: {enabled: true, secrets: {members: a}}, backup: {enabled: true}} | security.secrets.backup
            {security: {enabled: true, secrets: {members: a}}, workers: {a: {args: [b, c]}}} | workers.a.certificateSecret
            {security: {enabled: true, acceptPlaintext: true, secrets: {members: a}}, gateway: {enabled: true}} | a new port
            security: {serviceAccountLogin: true}                   | need security.enabled
            apply: {file: 'users: {a: {}}'}                         | need security.enabled
            apply: {file: access.yaml}                              | the text of a YAML file
            {apply: {file: 'roles: {backup: {}}'}, backup: {enabled: true}} | belongs to the chart
            settings: {cluster.id: other}                           | is derived
            image: {tag: 0.7.0}                                     | rollOut.image
            rollOut: {image: 'registry:5000/ratis-kv:0.4.1'}        | rollOut.image
            image: {useGlobalRegistry: false}                       | image.useGlobalRegistry=false
            image: {useGlobalPullSecrets: false}                    | image.useGlobalPullSecrets=false
            {defaults: '0.7', image: {tag: 0.8.0}, workers: {a: {args: [sync, run]}}} | chart and the image together
            archive: {enabled: true, target: /tmp/archive}          | archive.target must be
            recovery: {mode: upload}                                | Set clusterId
            recovery: {mode: restore, to: 10m}                      | pattern
            recovery: {source: {target: 's3://a'}}                  | would start empty
            security: {certManager: {users: [orders]}}              | need security.certManager.enabled
            recovery: {toIndex: 7}                                  | only with recovery.mode
            {clusterId: b, archive: {enabled: true, target: 's3://a'}, recovery: {mode: restore, source: {target: 's3://a'}}} | a new target
            fullnameOverride: 1st                                   | cannot name
            defaults: 0.10                                          | defaults
            defaults: '0.50'                                        | defaults
            defaults: '0.8'                                         | defaults
            replicas: 5                                             | replicas
            """)
    void values_that_cannot_work_are_refused_with_the_reason(String values, String reason) throws Exception {
        assertThat(renderer.refusal(values)).contains(reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"defaults=0.4", "defaults=0.7", "image.useGlobalRegistry=true,image.useGlobalPullSecrets=true"})
    void values_that_ask_for_the_only_behavior_change_nothing(String values) throws Exception {
        // The names of Jobs have a digest of all values.
        String digest = "-[0-9a-f]{8}\\b";

        assertThat(renderer.chart(EVERYTHING, "--set=" + values).toString().replaceAll(digest, ""))
                .isEqualTo(renderer.chart(EVERYTHING).toString().replaceAll(digest, ""));
    }

    @Test
    void the_notes_warn_of_a_memory_limit_into_which_the_plan_does_not_fit() throws Exception {
        long smallest = MemoryPlan.SMALLEST_BYTES >> 20;

        assertThat(renderer.notes("memory: " + (smallest - 1) + "Mi")).contains("less than " + smallest + "Mi");
        assertThat(new Renderer(Files.createDirectory(directory.resolve("second"))).notes("memory: " + smallest + "Mi"))
                .doesNotContain("memory limit");
    }

    @Test
    void a_member_accepts_its_environment() throws Exception {
        JsonNode member = members(
                        "storage: {quota: 1Gi}\nsettings: {snapshot.every-entries: 2000000, http.console: full}")
                .at("/spec/containers/0");
        Map<String, String> environment = new HashMap<>();
        member.path("env")
                .forEach(variable -> environment.put(
                        variable.path("name").asText(), variable.path("value").asText()));
        environment.putAll(Map.of("POD_NAME", "kv-4", "POD_NAMESPACE", "shop", "FIRST_MEMBERS", "5"));

        ServerConfig config =
                ServerConfig.parse(PodSettings.from(environment).flags().toArray(String[]::new), environment);

        assertThat(config.get(StorageConfig.QUOTA_BYTES)).isEqualTo(1L << 30);
    }

    @Test
    void changing_the_member_count_or_enabling_backup_and_archive_restarts_no_member() throws Exception {
        assertThat(members("members: 5\nbackup: {enabled: true}\narchive: {enabled: true, target: 's3://a'}"))
                .isEqualTo(members("{}"));
    }

    @Test
    void two_releases_share_no_object_and_select_only_their_own_pods() throws Exception {
        List<ObjectNode> one = renderer.chart(EVERYTHING + SECURED);
        List<ObjectNode> other = renderer.chart(EVERYTHING + SECURED + "fullnameOverride: depot");

        assertThat(one.stream().map(Overlay::id))
                .doesNotContainAnyElementsOf(other.stream().map(Overlay::id).toList());
        assertThat(one.stream().flatMap(object -> object.findValues("selector").stream()))
                .isNotEmpty()
                .allMatch(selector -> selector.toString().contains("\"ratis-kv/cluster\":\"kv\""));
    }

    @Test
    void an_uninstallation_keeps_every_claim_and_every_certificate_authority() throws Exception {
        assertThat(renderer.chart(EVERYTHING + SECURED))
                .filteredOn(object -> object.path("kind").asText().equals("PersistentVolumeClaim")
                        || object.at("/spec/isCA").asBoolean())
                .hasSize(3)
                .allMatch(object -> object.at("/metadata/annotations/helm.sh~1resource-policy")
                        .asText()
                        .equals("keep"));
    }

    @Test
    void on_openshift_no_pod_names_a_user() throws Exception {
        assertThat(renderer.chart(EVERYTHING + SECURED, "--api-versions=security.openshift.io/v1")
                        .toString())
                .doesNotContain("10001");
    }

    @Test
    void while_a_cluster_is_being_secured_its_clients_and_the_old_gateway_port_stay_without_tls() throws Exception {
        String securing = EVERYTHING + "security: {enabled: true, acceptPlaintext: true, secrets: {members: kv-tls}}";
        List<ObjectNode> objects = renderer.chart(securing);

        assertThat(Normalized.lines(objects))
                .filteredOn(line -> line.startsWith("Deployment") || line.startsWith("CronJob"))
                .noneMatch(line -> line.contains("CERTIFICATES"));
        assertThat(Normalized.lines(objects))
                .contains(
                        "Service/kv/spec/ports/gateway-plain/targetPort=2379",
                        "Service/kv/spec/ports/gateway/port=2479")
                .noneMatch(line -> line.contains("/gateway-plain/env/RATISKV_SECURITY"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"standby", "promote"})
    void before_a_promotion_the_chart_renders_no_workload_or_claim_that_needs_serving_members(String mode)
            throws Exception {
        assertThat(renderer.chart(
                        EVERYTHING + SECURED + "recovery: {source: {target: 's3://a'}, mode: " + mode + "}",
                        "--no-hooks",
                        AppliedChartTest.ONLINE))
                .allSatisfy(object -> assertThat(Schema.faults(object)).isEmpty())
                .extracting(object -> object.path("kind").asText())
                .contains("StatefulSet")
                .doesNotContain("Deployment", "Job", "CronJob", "PersistentVolumeClaim");
    }

    @Test
    void a_restored_cluster_runs_no_worker_until_the_recovery_is_left() throws Exception {
        assertThat(renderer.chart(EVERYTHING).stream().map(Overlay::id)).contains("Deployment/kv-worker-orders");
        assertThat(renderer.chart(EVERYTHING + "recovery: {mode: upload}").stream()
                        .map(Overlay::id))
                .doesNotContain("Deployment/kv-worker-orders");
    }

    @ParameterizedTest
    @CsvSource({
        "restore, true, true",
        "upload, true, true",
        "promote, true, true",
        "standby, true, false",
        "upload, false, true"
    })
    void the_commands_that_create_a_cluster_pause_it_whatever_the_values_say(
            String mode, boolean paused, boolean passed) throws Exception {
        String values = "{clusterId: b, recovery: {source: {target: 's3://a'}, mode: %s, paused: %s}}";

        assertThat(members(values.formatted(mode, paused)).toString().contains("\"--paused\""))
                .isEqualTo(passed);
    }

    @Test
    void an_installation_does_not_wait_for_an_upload_but_a_rollback_to_it_restarts_the_pods() throws Exception {
        assertThat(renderer.chart("{clusterId: kv-2, recovery: {mode: upload}}", AppliedChartTest.ONLINE))
                .filteredOn(object -> Overlay.id(object).equals("Job/kv-roll-out"))
                .extracting(job -> job.at("/metadata/annotations/helm.sh~1hook").asText())
                .containsExactly("post-upgrade,post-rollback");
    }

    @Test
    void the_alerting_rules_of_the_chart_equal_the_shipped_rules() throws Exception {
        assertThat(renderer.chart("monitoring: {rules: true}", "--show-only=templates/monitoring.yaml"))
                .singleElement()
                .extracting(rules -> rules.path("spec"))
                .isEqualTo(
                        Overlay.read(Path.of("monitoring/alerts.yaml")).get(0).path("spec"));
    }

    @Test
    void a_backup_job_that_has_never_succeeded_has_an_alert() throws Exception {
        assertThat(Normalized.lines(renderer.chart("{backup: {enabled: true}, monitoring: {serviceMonitor: true}}")))
                .anyMatch(line ->
                        line.contains("successful_time{namespace=\"shop\", cronjob=\"kv-backup\"}) or vector(0)"));
    }

    private JsonNode members(String values) throws Exception {
        return renderer.chart(values).stream()
                .filter(object -> Overlay.id(object).equals("StatefulSet/kv"))
                .findFirst()
                .orElseThrow()
                .at("/spec/template");
    }

    private static List<JsonNode> pods(List<ObjectNode> objects) {
        return objects.stream()
                .flatMap(object -> object.findParents("containers").stream())
                .toList();
    }
}
