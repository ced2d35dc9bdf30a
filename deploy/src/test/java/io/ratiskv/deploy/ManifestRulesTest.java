package io.ratiskv.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Quantity;
import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.config.StorageConfig;
import io.ratiskv.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the requirements of a quorum-based store on its manifests, which a schema cannot express. */
class ManifestRulesTest {
    private static final Path OPTIONS = Path.of("src/image/app/member.options");

    /** What the transfer of leadership and the closing of the store may take in addition to preStop, in seconds. */
    private static final int CLOSING_SECONDS = 30;

    @ParameterizedTest
    @CsvSource({"overlays/three,3", "overlays/five,5"})
    void an_overlay_sets_replicas_and_first_members_to_the_same_count(String overlay, int members) {
        JsonNode set = one(overlay, "StatefulSet");
        assertThat(set.at("/spec/replicas").asInt()).isEqualTo(members);
        assertThat(environment(set)).containsEntry("FIRST_MEMBERS", Integer.toString(members));
    }

    @ParameterizedTest
    @ValueSource(strings = {"overlays/three", "overlays/five"})
    void the_environment_of_each_pod_configures_a_member_with_the_ports_of_the_manifests(String overlay) {
        JsonNode set = one(overlay, "StatefulSet");
        for (int ordinal = 0; ordinal < 7; ordinal++) {
            Map<String, String> environment = environment(set);
            environment.put("POD_NAME", set.at("/metadata/name").asText() + "-" + ordinal);
            environment.put("POD_NAMESPACE", "shop");
            String[] flags = PodSettings.from(environment).flags().toArray(String[]::new);
            ServerConfig config = ServerConfig.parse(flags, Map.of());
            assertThat(ports(set))
                    .containsEntry("client", config.network().clientListen().port())
                    .containsEntry("raft", config.network().raftListen().port())
                    .containsEntry("http", PodSettings.HTTP_PORT);
            assertThat(config.member().dataDirectory().toString()).startsWith("/data/");
            assertThat(config.cluster().members())
                    .allSatisfy(member ->
                            assertThat(member.raft().host()).isEqualTo(member.id() + ".kv-headless.shop.svc"));
        }
    }

    @Test
    void the_headless_service_publishes_unready_members_and_the_client_service_only_ready_members() {
        JsonNode headless = service("kv-headless");
        assertThat(headless.at("/spec/clusterIP").asText()).isEqualTo("None");
        assertThat(headless.at("/spec/publishNotReadyAddresses").asBoolean()).isTrue();
        assertThat(set().at("/spec/serviceName")).isEqualTo(headless.at("/metadata/name"));
        assertThat(environment(set()))
                .containsEntry("HEADLESS_SERVICE", headless.at("/metadata/name").asText());

        JsonNode clients = service("kv");
        assertThat(clients.at("/spec/publishNotReadyAddresses").asBoolean()).isFalse();
        assertThat(clients.at("/spec/ports")).hasSize(1);
        assertThat(clients.at("/spec/ports/0/targetPort").asText()).isEqualTo("client");
    }

    @Test
    void every_selector_matches_the_pod_labels() {
        JsonNode labels = set().at("/spec/template/metadata/labels");
        assertThat(set().at("/spec/selector/matchLabels")).isEqualTo(labels);
        assertThat(service("kv").at("/spec/selector")).isEqualTo(labels);
        assertThat(service("kv-headless").at("/spec/selector")).isEqualTo(labels);
        assertThat(one("overlays/three", "PodDisruptionBudget").at("/spec/selector/matchLabels"))
                .isEqualTo(labels);
        assertThat(one("overlays/three", "NetworkPolicy").at("/spec/podSelector/matchLabels"))
                .isEqualTo(labels);
        assertThat(pod().at("/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution/0"
                        + "/labelSelector/matchLabels"))
                .isEqualTo(labels);
        assertThat(pod().at("/topologySpreadConstraints/0/labelSelector/matchLabels"))
                .isEqualTo(labels);
    }

    @Test
    void the_service_monitor_selects_the_headless_service_and_one_of_its_ports() {
        JsonNode monitor = Overlay.read(Overlay.KUSTOMIZE.resolve("components/service-monitor/service-monitor.yaml"))
                .get(0);
        JsonNode headless = service("kv-headless");
        assertThat(monitor.at("/spec/selector/matchLabels")).isEqualTo(headless.at("/metadata/labels"));
        assertThat(service("kv").at("/metadata/labels")).isNotEqualTo(headless.at("/metadata/labels"));
        assertThat(headless.at("/spec/ports").findValuesAsText("name"))
                .contains(monitor.at("/spec/endpoints/0/port").asText());
    }

    @Test
    void the_restore_init_container_uses_the_data_directory_cluster_id_and_image_of_the_member() {
        List<ObjectNode> objects = Overlay.render("overlays/three", "components/restore");
        assertThat(objects)
                .allSatisfy(object -> assertThat(Schema.faults(object)).isEmpty());
        JsonNode pod = objects.stream()
                .filter(object -> object.path("kind").asText().equals("StatefulSet"))
                .findFirst()
                .orElseThrow()
                .at("/spec/template/spec");
        JsonNode restore = pod.at("/initContainers/0");
        assertThat(restore.path("command").toString())
                .contains("--data-dir=" + environment(set()).get("DATA_DIRECTORY"), "--keep-own");
        assertThat(variable(restore, "CLUSTER_ID")).isEqualTo(variable(pod.at("/containers/0"), "CLUSTER_ID"));
        assertThat(variable(restore, "CLUSTER_ID"))
                .as("not the old cluster's name")
                .isNotEqualTo(environment(set()).get("CLUSTER_ID"));
        assertThat(restore.path("image")).isEqualTo(pod.at("/containers/0/image"));
        assertThat(restore.path("securityContext")).isEqualTo(pod.at("/containers/0/securityContext"));
        assertThat(pod.path("volumes").findValuesAsText("name")).contains("restore", "tmp");
    }

    @Test
    void the_backup_is_copied_into_a_volume_that_members_on_several_nodes_can_mount() {
        List<ObjectNode> upload = Overlay.read(Overlay.KUSTOMIZE.resolve("components/restore/upload.yaml"));
        assertThat(upload)
                .allSatisfy(object -> assertThat(Schema.faults(object)).isEmpty());
        ObjectNode claim = upload.get(0);
        assertThat(claim.at("/spec/accessModes")).extracting(JsonNode::asText).containsExactly("ReadWriteMany");
        String name = claim.at("/metadata/name").asText();
        assertThat(upload.get(1).findValuesAsText("claimName")).containsExactly(name);
        assertThat(Overlay.render("overlays/three", "components/restore").toString())
                .contains("\"claimName\":\"" + name + "\"");
    }

    @Test
    void backup_jobs_do_not_overlap_and_use_the_cluster_id_and_image_of_the_members() {
        JsonNode job = Overlay.render("overlays/three", "components/backup-job").stream()
                .filter(object -> object.path("kind").asText().equals("CronJob"))
                .findFirst()
                .orElseThrow();
        JsonNode backup = job.at("/spec/jobTemplate/spec/template/spec/containers/0");
        assertThat(job.at("/spec/concurrencyPolicy").asText()).isEqualTo("Forbid");
        assertThat(backup.path("image")).isEqualTo(pod().at("/containers/0/image"));
        assertThat(backup.path("command").toString())
                .contains("--once", "--cluster-id=" + environment(set()).get("CLUSTER_ID"));
        assertThat(backup.path("securityContext")).isEqualTo(pod().at("/containers/0/securityContext"));
    }

    @Test
    void the_backup_volume_is_outside_the_overlay_and_large_enough_for_all_retained_backups() {
        List<ObjectNode> objects = Overlay.render("overlays/three", "components/backup-job");
        JsonNode claim = Overlay.read(Overlay.KUSTOMIZE.resolve("components/backup-job/volume.yaml"))
                .get(0);
        long kept = number(objects.toString(), "--keep=(\\d+)");
        Quantity size =
                new Quantity(claim.at("/spec/resources/requests/storage").asText());

        assertThat(objects).extracting(Overlay::id).noneMatch(id -> id.startsWith("PersistentVolumeClaim"));
        assertThat(objects.toString()).contains("\"claimName\":" + claim.at("/metadata/name"));
        assertThat(claim.at("/metadata/annotations").toString())
                .contains("Prune=false,Delete=false", "fluxcd.io/prune\":\"disabled");
        assertThat(Quantity.getAmountInBytes(size).longValueExact())
                .isGreaterThanOrEqualTo((kept + 2) * defaultConfig().get(StorageConfig.QUOTA_BYTES));
    }

    @Test
    void every_pod_selects_the_architecture_of_the_image_and_can_leave_its_user_to_the_platform() {
        assertThat(Overlay.render(
                                "overlays/three",
                                "components/assigned-user",
                                "components/backup-job",
                                "components/archive")
                        .stream()
                        .flatMap(object -> object.findParents("containers").stream()))
                .hasSize(3)
                .allSatisfy(pod -> {
                    assertThat(pod.at("/nodeSelector/kubernetes.io~1arch").asText())
                            .isEqualTo("amd64");
                    assertThat(pod.path("securityContext").toString())
                            .contains("runAsNonRoot")
                            .doesNotContain("10001");
                });
    }

    @Test
    void services_and_probes_refer_only_to_declared_port_names() {
        Set<String> names = ports(set()).keySet();
        for (String service : List.of("kv", "kv-headless")) {
            assertThat(names).containsAll(service(service).at("/spec/ports").findValuesAsText("targetPort"));
        }
        for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
            assertThat(names)
                    .contains(container().at("/" + probe + "/httpGet/port").asText());
        }
    }

    @Test
    void each_probe_uses_its_own_http_path_and_startup_allows_five_minutes() {
        assertThat(container().at("/startupProbe/httpGet/path").asText()).isEqualTo("/startupz");
        assertThat(container().at("/livenessProbe/httpGet/path").asText()).isEqualTo("/livez");
        assertThat(container().at("/readinessProbe/httpGet/path").asText()).isEqualTo("/readyz");
        assertThat(container().at("/startupProbe/periodSeconds").asInt()
                        * container().at("/startupProbe/failureThreshold").asInt())
                .as("seconds for replaying a log")
                .isGreaterThanOrEqualTo(300);
    }

    @Test
    void all_members_start_together_and_none_is_restarted_by_kubernetes_itself() {
        assertThat(set().at("/spec/podManagementPolicy").asText()).isEqualTo("Parallel");
        assertThat(set().at("/spec/updateStrategy/type").asText()).isEqualTo("OnDelete");
        assertThat(set().at("/spec/updateStrategy/rollingUpdate").isNull())
                .as("an apply takes the field away")
                .isTrue();
        assertThat(set().at("/spec/minReadySeconds").asInt()).isBetween(10, 60);
    }

    @ParameterizedTest
    @CsvSource({"overlays/three,3", "overlays/five,5"})
    void an_eviction_leaves_a_majority(String overlay, int members) {
        JsonNode budget = one(overlay, "PodDisruptionBudget").path("spec");
        assertThat(budget.has("minAvailable")).isFalse();
        assertThat(budget.path("unhealthyPodEvictionPolicy").asText()).isEqualTo("IfHealthyBudget");
        assertThat(members - budget.path("maxUnavailable").asInt(members)).isGreaterThan(members / 2);
    }

    @Test
    void a_member_has_time_to_hand_leadership_over_before_it_is_killed() {
        int preStop = container().at("/lifecycle/preStop/sleep/seconds").asInt();
        assertThat(preStop).isPositive();
        assertThat(pod().path("terminationGracePeriodSeconds").asInt())
                .isGreaterThanOrEqualTo(preStop + CLOSING_SECONDS);
    }

    @Test
    void pods_pass_the_restricted_standard_with_a_read_only_root() {
        assertThat(pod().at("/securityContext/runAsNonRoot").asBoolean()).isTrue();
        assertThat(pod().at("/securityContext/runAsUser").asInt()).isEqualTo(10001);
        assertThat(pod().at("/securityContext/fsGroup").asInt()).isEqualTo(10001);
        assertThat(pod().at("/securityContext/seccompProfile/type").asText()).isEqualTo("RuntimeDefault");
        JsonNode context = container().path("securityContext");
        assertThat(context.path("allowPrivilegeEscalation").asBoolean(true)).isFalse();
        assertThat(context.path("readOnlyRootFilesystem").asBoolean()).isTrue();
        assertThat(context.at("/capabilities/drop/0").asText()).isEqualTo("ALL");
        assertThat(context.at("/capabilities/add").isMissingNode()).isTrue();
        assertThat(pod().path("automountServiceAccountToken").asBoolean(true)).isFalse();
        for (String shared : List.of("hostNetwork", "hostPID", "hostIPC")) {
            assertThat(pod().has(shared)).as(shared).isFalse();
        }
        assertThat(pod().path("volumes")).noneMatch(volume -> volume.has("hostPath"));
    }

    @Test
    void data_and_tmp_are_mounted_and_mounts_match_the_declared_volumes() {
        List<String> mounted = container().path("volumeMounts").findValuesAsText("name");
        Set<String> there = new HashSet<>(pod().path("volumes").findValuesAsText("name"));
        set().at("/spec/volumeClaimTemplates")
                .forEach(c -> there.add(c.at("/metadata/name").asText()));
        assertThat(mounted).containsExactlyInAnyOrderElementsOf(there);
        assertThat(container().path("volumeMounts").findValuesAsText("mountPath"))
                .contains("/data", "/tmp");
        assertThat(container().path("volumeMounts")).noneMatch(mount -> mount.has("subPath"));
    }

    @Test
    void volumes_are_retained_and_are_read_write_once_pod() {
        assertThat(set().at("/spec/persistentVolumeClaimRetentionPolicy/whenScaled")
                        .asText())
                .isEqualTo("Retain");
        assertThat(set().at("/spec/persistentVolumeClaimRetentionPolicy/whenDeleted")
                        .asText())
                .isEqualTo("Retain");
        assertThat(set().at("/spec/volumeClaimTemplates/0/spec/accessModes/0").asText())
                .isEqualTo("ReadWriteOncePod");
    }

    @Test
    void the_memory_request_equals_the_limit_and_the_cpu_has_no_limit() {
        JsonNode resources = container().path("resources");
        assertThat(resources.at("/requests/memory")).isEqualTo(resources.at("/limits/memory"));
        assertThat(resources.at("/requests/cpu").isMissingNode()).isFalse();
        assertThat(resources.at("/limits/cpu").isMissingNode()).isTrue();
    }

    @Test
    void a_member_resolves_the_new_address_of_a_replaced_pod_within_a_second() throws IOException {
        assertThat(Files.readAllLines(Path.of("..", Checkout.SHARED_JVM_OPTIONS)))
                .contains("-Dsun.net.inetaddr.ttl=1");
    }

    @Test
    void a_pod_has_the_limits_of_the_usual_memory_plan() throws IOException {
        String options = Files.readString(OPTIONS);
        long limit = Quantity.getAmountInBytes(
                        new Quantity(container().at("/resources/limits/memory").asText()))
                .longValueExact();
        long heap = limit * number(options, "-XX:MaxRAMPercentage=(\\d+)") / 100;

        assertThat(new MemoryPlan.Limits(limit, true, heap, megabytes(options, "MaxDirectMemorySize")))
                .isEqualTo(MemoryPlan.USUAL.limits());
    }

    @Test
    void the_network_policy_admits_only_members_to_the_raft_port() {
        JsonNode policy = one("overlays/three", "NetworkPolicy").path("spec");
        assertThat(policy.path("policyTypes")).extracting(JsonNode::asText).contains("Ingress", "Egress");
        List<JsonNode> raft = rules(policy, "raft");
        assertThat(raft)
                .singleElement()
                .satisfies(rule -> assertThat(rule.path("from")).singleElement().satisfies(from -> {
                    assertThat(from.has("namespaceSelector")).isFalse();
                    assertThat(from.at("/podSelector/matchLabels"))
                            .isEqualTo(set().at("/spec/template/metadata/labels"));
                }));
        assertThat(policy.path("ingress")).allSatisfy(rule -> {
            assertThat(rule.path("from")).as("who").isNotEmpty();
            assertThat(rule.path("ports")).as("which ports").isNotEmpty();
        });
        assertThat(rules(policy, "http")).isNotEmpty();
        assertThat(policy.path("egress").findValuesAsText("port"))
                .containsExactlyInAnyOrder("7100", "7200", "53", "53", "5353", "5353");
    }

    private static ServerConfig defaultConfig() {
        Map<String, String> environment = environment(set());
        environment.put("POD_NAME", "kv-0");
        environment.put("POD_NAMESPACE", "shop");
        return ServerConfig.parse(PodSettings.from(environment).flags().toArray(String[]::new), Map.of());
    }

    private static List<JsonNode> rules(JsonNode policy, String port) {
        return StreamSupport.stream(policy.path("ingress").spliterator(), false)
                .filter(rule -> rule.path("ports").findValuesAsText("port").contains(port))
                .toList();
    }

    private static long megabytes(String options, String name) {
        return number(options, "-XX:" + name + "=(\\d+)m") << 20;
    }

    private static long number(String options, String pattern) {
        Matcher found = Pattern.compile(pattern).matcher(options);
        assertThat(found.find()).as(pattern).isTrue();
        return Long.parseLong(found.group(1));
    }

    private static Map<String, Integer> ports(JsonNode set) {
        Map<String, Integer> ports = new HashMap<>();
        set.at("/spec/template/spec/containers/0/ports")
                .forEach(p -> ports.put(
                        p.path("name").asText(), p.path("containerPort").asInt()));
        return ports;
    }

    private static Map<String, String> environment(JsonNode set) {
        Map<String, String> environment = new HashMap<>();
        set.at("/spec/template/spec/containers/0/env").forEach(variable -> {
            if (variable.has("value")) {
                environment.put(
                        variable.path("name").asText(), variable.path("value").asText());
            }
        });
        return environment;
    }

    private static JsonNode set() {
        return one("overlays/three", "StatefulSet");
    }

    private static JsonNode pod() {
        return set().at("/spec/template/spec");
    }

    private static JsonNode container() {
        return pod().at("/containers/0");
    }

    private static JsonNode one(String overlay, String kind) {
        return Overlay.render(overlay).stream()
                .filter(object -> object.path("kind").asText().equals(kind))
                .findFirst()
                .orElseThrow();
    }

    private static JsonNode service(String name) {
        List<ObjectNode> objects = Overlay.render("overlays/three");
        return objects.stream()
                .filter(object -> object.path("kind").asText().equals("Service"))
                .filter(object -> object.at("/metadata/name").asText().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static String variable(JsonNode container, String name) {
        for (JsonNode variable : container.path("env")) {
            if (variable.path("name").asText().equals(name)) {
                return variable.path("value").asText();
            }
        }
        return "";
    }
}
