package io.ratiskv.deploy;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the manifests for {@code kubectl apply}, and how they differ from those for a tool that runs hooks. */
@Tag("extended")
class AppliedChartTest {
    /** Helm learns this from the cluster, and Argo CD passes it. */
    static final String ONLINE = "--api-versions=apps/v1/StatefulSet";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"settings: {http.console: full}", "image: {tag: 1.0.1}", "members: 5"})
    void a_change_has_a_job_of_its_own_which_the_stateful_set_names(String change) throws Exception {
        List<ObjectNode> objects = new Renderer(directory).chart(change);

        assertThat(runOnce(objects)).hasSize(1).doesNotContainAnyElementsOf(runOnce("{}"));
        String job = runOnce(objects).get(0).substring("Job/".length());
        assertThat(Normalized.lines(objects))
                .contains(
                        "StatefulSet/kv/metadata/annotations/ratis-kv/roll-out=" + job,
                        "Job/" + job + "/spec/template/spec/containers/hook/command/4=roll-out-applied",
                        "Job/" + job + "/spec/template/spec/containers/hook/command/5=" + job,
                        "Job/" + job + "/spec/ttlSecondsAfterFinished=0");
    }

    @Test
    void helm_and_argo_cd_get_the_hooks_under_their_fixed_names_unless_the_mode_is_set() throws Exception {
        assertThat(runOnce("{}", ONLINE))
                .containsExactlyInAnyOrder("Job/kv-prepare", "Job/kv-roll-out", "Pod/kv-test")
                .isEqualTo(runOnce("rollOut: {mode: hooks}"));
        assertThat(runOnce("rollOut: {mode: apply}", ONLINE))
                .singleElement()
                .asString()
                .startsWith("Job/kv-roll-out-");
    }

    @Test
    void the_job_and_its_permissions_are_rendered_without_hooks_too() throws Exception {
        Renderer renderer = new Renderer(directory);

        assertThat(renderer.chart("{}", "--no-hooks")).isEqualTo(renderer.chart("{}"));
    }

    @Test
    void only_its_deadline_ends_a_job_that_fails() throws Exception {
        // Kubernetes waits for six minutes between two attempts, except for the first few.
        assertThat(new Renderer(directory).chart("{}"))
                .filteredOn(object -> Overlay.id(object).startsWith("Job/"))
                .singleElement()
                .matches(job -> job.at("/spec/backoffLimit").asInt() * 300
                        > job.at("/spec/activeDeadlineSeconds").asInt());
    }

    @Test
    void no_job_outlives_its_work_and_blocks_an_image_that_kustomize_sets() throws Exception {
        String values = "{backup: {enabled: true}, security: {enabled: true, certManager: {enabled: true}}}";

        assertThat(Normalized.lines(new Renderer(directory).chart(values)))
                .filteredOn(line -> line.matches("Job/[^/]+/spec/ttlSecondsAfterFinished=0"))
                .hasSameSizeAs(runOnce(values));
        assertThat(Normalized.lines(new Renderer(directory).chart(values, ONLINE)))
                .noneMatch(line -> line.endsWith("/ttlSecondsAfterFinished=0"));
    }

    @Test
    void a_single_member_is_configured_only_in_the_stateful_set_which_kubernetes_can_refuse() throws Exception {
        assertThat(Normalized.lines(new Renderer(directory).chart("members: 1")))
                .contains(
                        "ConfigMap/kv-members/data/members=3",
                        "StatefulSet/kv/spec/template/spec/containers/kv/env/FIRST_MEMBERS/value=1");
    }

    @Test
    void hooks_that_are_applied_as_ordinary_jobs_make_kubernetes_refuse_a_change() throws Exception {
        assertThat(hookPod("settings: {http.console: full}"))
                .isNotEqualTo(hookPod("{}"))
                .contains("rollOut.mode=apply");
    }

    @ParameterizedTest
    @CsvSource({
        "nothing, 0, true",
        "helm template, 1, false",
        "--dry-run=server, 1, false",
        "--for=delete, 1, true",
        "updatedReplicas, 1, true",
        "readyReplicas, 1, true"
    })
    void the_commands_of_the_manual_fail_if_one_of_them_does(String failing, int exitCode, boolean isApplied)
            throws Exception {
        String recipe = Files.readString(Path.of("../docs/operate/kubernetes.md"))
                .split("### Apply rendered manifests", -1)[1]
                .split("```", -1)[1];
        String tools = """
                helm() { [[ "helm $*" != *"$0"* ]]; }
                kubectl() { [[ "$*" != *"$0"* ]] && if [[ "$1" == apply && "$*" != *dry-run* ]]; then : > applied; fi; }
                """;

        Process shell = new ProcessBuilder("bash", "-c", tools + recipe, failing)
                .directory(directory.toFile())
                .start();

        assertThat(shell.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(shell.exitValue()).isEqualTo(exitCode);
        assertThat(Files.exists(directory.resolve("applied"))).isEqualTo(isApplied);
    }

    private String hookPod(String values) throws Exception {
        return new Renderer(directory)
                .chart(values, ONLINE).stream()
                        .filter(object -> Overlay.id(object).equals("Job/kv-roll-out"))
                        .findFirst()
                        .orElseThrow()
                        .at("/spec/template")
                        .toString();
    }

    private List<String> runOnce(String values, String... options) throws Exception {
        return runOnce(new Renderer(directory).chart(values, options));
    }

    /** The objects that Kubernetes refuses to change. */
    private static List<String> runOnce(List<ObjectNode> objects) {
        return objects.stream()
                .map(Overlay::id)
                .filter(id -> id.startsWith("Job/") || id.startsWith("Pod/"))
                .toList();
    }
}
