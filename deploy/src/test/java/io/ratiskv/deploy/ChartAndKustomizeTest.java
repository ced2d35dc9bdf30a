package io.ratiskv.deploy;

import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Holds the chart and the Kustomize manifests equal, field by field, so that the rules which the other tests check on
 * the manifests also apply to the chart.
 */
@Tag("extended")
class ChartAndKustomizeTest {
    /** Matches the lines of {@link Normalized} in which the two differ on purpose. */
    private static final Pattern DIFFERENCES = Pattern.compile(String.join(
            "|",
            // The hooks, and what only they need.
            "^(Job|Pod|Role|RoleBinding|ConfigMap)/",
            "^ServiceAccount/kv-hook/",
            "^NetworkPolicy/kv-tools/",
            "/terminationMessagePolicy=",
            "/annotations/",
            // Only the chart lowers the replicas before it has removed the members.
            "/env/STOP_DELAY_SECONDS/|^StatefulSet/.*/terminationGracePeriodSeconds=",
            // The alert on the backup job.
            "^PrometheusRule/kv-backup/",
            // Several releases can share a namespace.
            "/(ratis-kv/(cluster|tool)|app.kubernetes.io/(instance|managed-by)|helm.sh/chart)=",
            "/relabelings/",
            // The chart has values for these.
            "/env/(FIRST_MEMBERS|RATISKV_STORAGE_QUOTA_BYTES|ARCHIVE_TARGET)/",
            "/archiver/command/4=",
            "^ServiceAccount/kv-archiver/|/serviceAccountName=kv-archiver",
            // The chart names the gateway's port by number, because it can move.
            "/(targetPort|port)=(gateway|2379)$",
            "/labels/ratis-kv/gateway=",
            // The chart leaves the architecture to its values.
            "/nodeSelector/kubernetes.io/arch=amd64$",
            // Defaults.
            "/volumeClaimTemplates/0/(apiVersion|kind)=",
            "^Deployment/.*/fsGroupChangePolicy="));

    private static final String COMPONENTS = """
            components: [ROOT/components/gateway, ROOT/components/backup-job, ROOT/components/archive,
              ROOT/components/service-monitor, %s]
            """;

    private static final String VALUES = """
            gateway: {enabled: true}
            backup: {enabled: true, existingClaim: kv-backups}
            archive: {enabled: true, target: "s3://backups/shop", secret: kv-archive}
            monitoring: {serviceMonitor: true}
            """;

    @TempDir
    Path directory;

    @Test
    void the_defaults_are_equal() throws Exception {
        Renderer renderer = new Renderer(directory);

        assertEqual(renderer.chart("{}"), renderer.overlay(""));
    }

    @Test
    void all_components_are_equal() throws Exception {
        Renderer renderer = new Renderer(directory);

        assertEqual(renderer.chart(VALUES), renderer.overlay(COMPONENTS.formatted("")));
    }

    @Test
    void all_components_are_equal_with_cert_manager_and_an_assigned_user() throws Exception {
        Renderer renderer = new Renderer(directory);

        assertEqual(
                renderer.chart(VALUES + "userId: null\nsecurity: {enabled: true, certManager: {enabled: true}}"),
                renderer.overlay(COMPONENTS.formatted(
                                "ROOT/components/security, ROOT/components/cert-manager, ROOT/components/assigned-user")
                        + "transformers: [ROOT/components/cert-manager/namespace]"));
    }

    @Test
    void the_renderer_of_the_other_tests_agrees_with_kustomize() throws Exception {
        List<String> directories = Stream.of(
                        "assigned-user", "security", "service-monitor", "archive", "backup-job", "gateway")
                .map(component -> "components/" + component)
                .toList();
        List<ObjectNode> real = new Renderer(directory)
                .overlay("components: "
                        + directories.stream().map("ROOT/"::concat).toList());
        real.forEach(object -> object.withObject("/metadata").remove("namespace"));

        assertThat(Normalized.lines(Overlay.render(Stream.concat(Stream.of("overlays/three"), directories.stream())
                        .toArray(String[]::new))))
                .containsExactlyInAnyOrderElementsOf(Normalized.lines(real));
    }

    @Test
    void components_render_without_the_members() throws Exception {
        assertThat(new Renderer(directory)
                        .kustomization("components: [ROOT/components/backup-job, ROOT/components/archive,"
                                + " ROOT/components/service-monitor]"))
                .map(Overlay::id)
                .contains("CronJob/kv-backup", "Deployment/kv-archiver", "ServiceMonitor/kv");
    }

    @Test
    void a_component_uses_tls_on_a_secured_base_that_has_replaced_the_annotations_of_the_members() throws Exception {
        Path base = Files.createDirectory(directory.resolve("base")).toRealPath();
        Files.writeString(base.resolve("kustomization.yaml"), """
                resources: [ROOT/overlays/three]
                components: [ROOT/components/security]
                patches:
                  - target: {kind: StatefulSet, name: kv}
                    patch: '[{"op": "add", "path": "/metadata/annotations", "value": {"team": "payments"}}]'
                """.replace(
                        "ROOT", base.relativize(Overlay.KUSTOMIZE.toRealPath()).toString()));

        assertThat(
                        Normalized.lines(
                                new Renderer(directory)
                                        .kustomization(
                                                "resources: [../base]\ncomponents: [ROOT/components/backup-job, ROOT/components/gateway]")))
                .anyMatch(line -> line.startsWith("CronJob") && line.endsWith("=backup-tls"))
                .contains("StatefulSet/kv/metadata/annotations/ratis-kv/transport=tls");
    }

    private static void assertEqual(List<ObjectNode> chart, List<ObjectNode> overlay) {
        List<String> ofChart = compared(chart);
        List<String> ofOverlay = compared(overlay);
        assertThat(ofChart).hasSizeGreaterThan(150);
        assertThat(Stream.concat(
                        ofChart.stream().filter(not(ofOverlay::contains)).map("only in the chart: "::concat),
                        ofOverlay.stream().filter(not(ofChart::contains)).map("only in the overlay: "::concat)))
                .isEmpty();
    }

    private static List<String> compared(List<ObjectNode> objects) {
        return Normalized.lines(objects).stream()
                .filter(DIFFERENCES.asPredicate().negate())
                .map(line -> line.replaceAll("kv-(backup|monitoring)-tls", "$1-tls"))
                .toList();
    }
}
