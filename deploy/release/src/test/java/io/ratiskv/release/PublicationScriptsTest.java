package io.ratiskv.release;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code set-version}, and {@code publish} with a script in place of each program that uses the network. */
@Tag("extended")
class PublicationScriptsTest {
    private static final String UPLOAD = "deploy/release/publish upload v1.2.0";
    private static final String IRREVERSIBLE = "POST portal/api/v1/publisher/deployment/17";
    private static final String DROP = "DELETE portal/api/v1/publisher/deployment/17";
    private static final String FAKE = """
            #!/bin/sh
            call="${0##*/} $*"
            echo "$call" >> calls
            case "$call" in curl* | *password-stdin*) cat > /dev/null ;; esac
            case "$call" in
                "${FAILING:-none}"*) exit 1 ;;
                git*) echo '    <version>1.2.0-SNAPSHOT</version>' ;;
                'helm package'*) cp "$2/values.yaml" . ;;
                *publisher/published*) [ -f final ] && echo '{"published":true}' || echo '{"published":false}' ;;
                *publisher/upload*) echo 17 ;;
                *publisher/status*) [ ! -f final ] || STATE=PUBLISHED; printf '{"deploymentState":"%s"}' "${STATE:-VALIDATED}" ;;
                *POST*publisher/deployment*) touch final ;;
            esac
            """;

    @TempDir
    Path root;

    @BeforeEach
    void check_out() throws Exception {
        Path programs = Files.createDirectory(root.resolve("programs"));
        for (String program : List.of("curl", "docker", "gh", "git", "helm")) {
            Files.writeString(programs.resolve(program), FAKE);
        }
        run(0, """
                chmod +x programs/*
                mkdir -p deploy/release target/publication/v1.2.0/ratis-kv-1.2.0
                cp "$CHECKOUT"/deploy/release/{publish,set-version} deploy/release
                cp -R "$CHECKOUT/deploy/helm" target/publication/v1.2.0/ratis-kv-1.2.0
                touch target/publication/v1.2.0/libraries.zip
                """);
    }

    @ParameterizedTest
    @ValueSource(strings = {"gh release upload", "docker buildx", "helm push"})
    void a_failed_step_leaves_the_libraries_unpublished_and_the_upload_can_be_repeated(String step) throws Exception {
        assertThat(run(1, "FAILING='" + step + "' " + UPLOAD)).contains("the libraries are not published");
        assertThat(calls()).contains(DROP).doesNotContain(IRREVERSIBLE, "--draft=false");

        run(0, UPLOAD);
        assertThat(calls())
                .containsSubsequence("USER_MANAGED", step, IRREVERSIBLE, "--draft=false")
                .doesNotContain(DROP);
    }

    @Test
    void the_image_is_pushed_only_after_it_has_started() throws Exception {
        String up = "docker compose -p ratis-kv-publish -f deploy/compose/compose.yaml up";
        assertThat(run(1, "FAILING='" + up + "' " + UPLOAD)).contains("the image does not start");
        assertThat(calls()).contains("down --volumes", DROP).doesNotContain("push ", IRREVERSIBLE);

        run(0, UPLOAD);
        assertThat(calls()).containsSubsequence("--load", up, "down --volumes", "--push");
    }

    @Test
    void the_chart_names_the_published_image() throws Exception {
        run(0, UPLOAD);

        assertThat(calls()).contains("--tag registry.invalid/team/ratis-kv:1.2.0", "--app-version 1.2.0");
        assertThat(root.resolve("values.yaml")).content().contains("  repository: registry.invalid/team/ratis-kv\n");
    }

    @Test
    void nothing_is_pushed_if_maven_central_rejects_the_libraries() throws Exception {
        assertThat(run(1, "STATE=FAILED " + UPLOAD)).contains("rejected the libraries", "published nothing");
        assertThat(calls()).doesNotContain("push ", "gh release", IRREVERSIBLE);
    }

    @Test
    void nothing_is_replaced_once_the_libraries_are_published() throws Exception {
        run(1, "FAILING='gh release edit' " + UPLOAD);

        run(0, UPLOAD);
        assertThat(calls()).contains("--draft=false").doesNotContain("push ", "upload");
    }

    @Test
    void a_tag_that_differs_from_the_version_is_not_built() throws Exception {
        assertThat(run(1, "deploy/release/publish build v1.2.0")).contains("v1.2.0 has the version 1.2.0-SNAPSHOT");
    }

    @Test
    void the_version_changes_everywhere_except_in_a_dependency_with_the_same_version() throws Exception {
        String stale = run(0, """
                mkdir copy
                (cd "$CHECKOUT" && find * '(' -name target -o -name test -o -name java -o -name '.*' ')' -prune -o \
                    -type f '(' -name '*.*ml' -o -name '*.md' -o -perm -100 ')' -print | tar -cf - -T -) | tar -xf - -C copy
                cd copy
                old="$(sed -n 's/^version: //p' deploy/helm/ratis-kv/Chart.yaml)"
                deploy/release/set-version 91.2.0-SNAPSHOT > /dev/null
                deploy/release/set-version 91.2.0 > /dev/null
                echo '<artifactId>other</artifactId><version>91.2.0</version>' >> cli/pom.xml
                deploy/release/set-version 91.3.0-SNAPSHOT > /dev/null
                grep -rIF -e "${old%-SNAPSHOT}-SNAPSHOT" -e "ratis-kv:${old%-SNAPSHOT}" -e 91.2.0 .
                """);

        assertThat(stale.lines())
                .containsExactlyInAnyOrder(
                        "./CHANGELOG.md:## 91.2.0",
                        "./cli/pom.xml:<artifactId>other</artifactId><version>91.2.0</version>");
        assertThat(root.resolve("copy/CHANGELOG.md")).content().contains("## 91.3.0 (unreleased)\n\n## 91.2.0\n");
        assertThat(root.resolve("copy/deploy/compose/compose.yaml")).content().contains("ratis-kv:91.3.0-SNAPSHOT");
    }

    @Test
    void a_version_that_would_falsify_the_changelog_is_refused() throws Exception {
        Files.writeString(root.resolve("pom.xml"), "    <version>1.3.0</version>\n");
        Files.writeString(root.resolve("CHANGELOG.md"), "## 1.3.0\n\n## 1.1.0\n");

        assertThat(run(2, "deploy/release/set-version 1.1.0")).contains("lists 1.1.0 as released");
        assertThat(run(2, "deploy/release/set-version 1.2.0")).contains("1.3.0-SNAPSHOT if it was a mistake");
    }

    /** Returns the command lines that the fake programs received during the last script. */
    private String calls() throws IOException {
        return Files.readString(root.resolve("calls"));
    }

    private String run(int exitCode, String script) throws IOException, InterruptedException {
        Path output = root.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("bash", "-ec", """
                export PATH="$PWD/programs:$PATH" CENTRAL_URL=portal REGISTRY=registry.invalid/team LC_ALL=C
                export {CENTRAL,REGISTRY}_{USERNAME,PASSWORD}=x RELEASE_{URL,MAINTAINER,EMAIL}=x GH_TOKEN=x MAVEN_GPG_KEY=x
                : > calls
                """ + script);
        builder.environment().put("CHECKOUT", Path.of("../..").toRealPath().toString());
        Process process = builder.directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        String printed = Files.readString(output);
        assertThat(process.exitValue()).as("the exit code after: %s", printed).isEqualTo(exitCode);
        return printed;
    }
}
