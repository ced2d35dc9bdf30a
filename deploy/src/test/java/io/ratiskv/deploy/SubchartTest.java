package io.ratiskv.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the chart as a dependency of another. A stand-in for the API server answers its lookups. */
@Tag("extended")
class SubchartTest {
    private static final String BOTH =
            "{My_Store: {distinctNames: true}, orders: {distinctNames: true, enabled: true}}";
    private static final String BOTH_BY_DEFAULTS = "{My_Store: {defaults: '0.5'}, orders: {defaults: 0.6}}";
    private static final String FIRST_KEEPS_ITS_NAME =
            "{My_Store: {defaults: '0.5', distinctNames: false}, orders: {defaults: '0.5'}}";
    private static final Map<String, String> GROUPS = Map.of(
            "apps", "StatefulSet",
            "batch", "Job",
            "policy", "PodDisruptionBudget",
            "networking.k8s.io", "NetworkPolicy",
            "rbac.authorization.k8s.io", "Role RoleBinding");

    @TempDir
    Path directory;

    private Renderer parent;
    private HttpServer api;
    private volatile Map<String, String> responses = Map.of();

    @BeforeEach
    void start() throws IOException {
        parent = Renderer.ofParent(directory, "My_Store", "orders");
        api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.createContext("/", exchange -> {
            try (exchange) {
                String found = responses.get(exchange.getRequestURI().getPath());
                exchange.getResponseHeaders().set("Content-Type", "application/json");
                exchange.sendResponseHeaders(found == null ? 404 : 200, 0);
                String body = found == null ? "{}" : found.replace('\'', '"');
                exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            }
        });
        api.start();
    }

    @AfterEach
    void stop() {
        api.stop(0);
    }

    @Test
    void two_stores_share_no_object_and_can_be_upgraded() throws Exception {
        assertThat(ids(parent.chart(BOTH, cluster(List.of("kv-my-store", "kv-orders"), "none"))))
                .doesNotHaveDuplicates()
                .contains("StatefulSet/kv-my-store", "StatefulSet/kv-orders");
    }

    @Test
    void stores_whose_objects_would_have_the_same_name_are_refused() throws Exception {
        assertThat(parent.refusal("{My_Store: {distinctNames: false}, orders: {distinctNames: false}}"))
                .contains("My_Store and orders would all be named kv");
        assertThat(parent.refusal("{My_Store: {distinctNames: false}, orders: {fullnameOverride: kv-headless}}"))
                .contains("and of an object");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            distinctNames: true                   | kv-orders
            distinctNames: false                  | kv
            fullnameOverride: depot               | depot
            defaults: '0.4'                       | kv
            defaults: 0.5                         | kv-orders
            defaults: '0.7'                       | kv-orders
            defaults: '0.7', distinctNames: false | kv
            defaults: 0.4, distinctNames: true    | kv-orders
            """)
    void a_subchart_has_the_name_that_release_0_8_gave_it(String values, String name) throws Exception {
        assertThat(ids(Renderer.ofParent(directory, "orders").chart("orders: {" + values + "}")))
                .filteredOn(id -> id.startsWith("StatefulSet/"))
                .containsExactly("StatefulSet/" + name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "orders: {defaults: '', distinctNames: null}"})
    void a_subchart_whose_values_do_not_settle_its_name_is_refused(String values) throws Exception {
        assertThat(Renderer.ofParent(directory, "orders").refusal(values))
                .contains("distinctNames=true", "kv-orders", "distinctNames=false");
    }

    @Test
    void an_existing_store_is_not_replaced_with_an_empty_one() throws Exception {
        assertThat(parent.refusal(BOTH, cluster(List.of("kv"), "none"))).contains("Set fullnameOverride=kv ");
        assertThat(parent.refusal(BOTH_BY_DEFAULTS, cluster(List.of(), "data-kv-0")))
                .contains("The volume data-kv-0 exists");
        assertThat(Normalized.lines(parent.chart(BOTH_BY_DEFAULTS)))
                .contains("StatefulSet/kv-orders/spec/template/spec/containers/kv/env/FORMER_MEMBERS"
                        + "/valueFrom/configMapKeyRef/name=kv-members");
    }

    @Test
    void a_store_can_be_added_beside_one_that_keeps_its_name() throws Exception {
        List<ObjectNode> objects = parent.chart(FIRST_KEEPS_ITS_NAME, cluster(List.of("kv"), "data-kv-0"));

        assertThat(ids(objects)).contains("StatefulSet/kv", "StatefulSet/kv-orders");
        assertThat(objects.toString()).doesNotContain("FORMER_MEMBERS");
    }

    @Test
    void the_global_registry_and_pull_secrets_reach_every_pod() throws Exception {
        List<ObjectNode> objects = Renderer.ofParent(directory, "store").chart("""
                global: {imageRegistry: mirror.io/all, imagePullSecrets: [a, {name: b}], other: 1}
                store:
                  distinctNames: true
                  toolbox: {enabled: true}
                  image: {repository: "old.io:5000/team/kv", tag: "1", pullSecrets: [a]}
                """);

        assertThat(objects.stream().flatMap(object -> object.findValuesAsText("image").stream()))
                .containsOnly("mirror.io/all/team/kv:1", "mirror.io/all/busybox:1.37");
        assertThat(objects.stream().flatMap(object -> object.findParents("containers").stream()))
                .extracting((JsonNode pod) -> pod.path("imagePullSecrets").findValuesAsText("name"))
                .containsOnly(List.of("a", "b"));
    }

    @Test
    void a_store_is_refused_if_the_chart_of_an_earlier_release_would_name_it() throws Exception {
        Renderer single = Renderer.ofParent(directory, "orders");
        single.define("{{ define \"ratis-kv.name\" }}{{ .Values.fullnameOverride | default .Release.Name }}{{ end }}");

        assertThat(single.refusal("orders: {distinctNames: true}")).contains("the same version");
    }

    @Test
    void the_global_values_can_be_null_or_have_a_single_pull_secret() throws Exception {
        Renderer direct = new Renderer(directory);

        assertThat(direct.chart("global: {imagePullSecrets: a}"))
                .asString()
                .contains("\"imagePullSecrets\":[{\"name\":\"a\"}]");
        assertThat(direct.chart("{}", "--set=global=null")).isNotEmpty();
    }

    /** Returns the options for an upgrade in a namespace that has these stores of the release, and this claim. */
    private String[] cluster(List<String> stores, String claim) throws IOException {
        Map<String, String> paths = new HashMap<>();
        paths.put("/version", "{'major': '1', 'minor': '34', 'gitVersion': 'v1.34.0'}");
        paths.put("/api", "{'versions': ['v1']}");
        paths.put("/api/v1", resources("v1", "ConfigMap PersistentVolumeClaim Pod Service ServiceAccount"));
        GROUPS.forEach((group, kinds) -> paths.put("/apis/" + group + "/v1", resources(group + "/v1", kinds)));
        String listed = "{'name': '%1$s', 'versions': [{'groupVersion': '%1$s/v1', 'version': 'v1'}]}";
        paths.put(
                "/apis",
                "{'groups': %s}"
                        .formatted(
                                GROUPS.keySet().stream().map(listed::formatted).toList()));
        paths.put(
                "/api/v1/namespaces/shop/persistentvolumeclaims/" + claim,
                "{'apiVersion': 'v1', 'kind': 'PersistentVolumeClaim'}");
        String store =
                "{'metadata': {'name': '%s', 'labels': {'app.kubernetes.io/instance': 'kv', 'ratis-kv/cluster': ''}}}";
        paths.put(
                "/apis/apps/v1/namespaces/shop/statefulsets",
                "{'apiVersion': 'apps/v1', 'kind': 'StatefulSetList', 'items': %s}"
                        .formatted(stores.stream().map(store::formatted).toList()));
        responses = paths;
        Path config = Files.writeString(
                directory.resolve("kubeconfig"), """
                current-context: a
                contexts: [{name: a, context: {cluster: a}}]
                clusters: [{name: a, cluster: {server: "http://127.0.0.1:%d"}}]
                """.formatted(api.getAddress().getPort()));
        return new String[] {
            "--kubeconfig=" + config, "--dry-run=server", "--is-upgrade", "--disable-openapi-validation"
        };
    }

    private static String resources(String version, String kinds) {
        return Stream.of(kinds.split(" "))
                .map(kind -> "{'name': '%ss', 'kind': '%s', 'namespaced': true}"
                        .formatted(kind.toLowerCase(Locale.ROOT), kind))
                .collect(Collectors.joining(",", "{'groupVersion': '" + version + "', 'resources': [", "]}"));
    }

    private static List<String> ids(List<ObjectNode> objects) {
        return objects.stream().map(Overlay::id).toList();
    }
}
