package io.ratiskv.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.testing.RequiredTools;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the site with {@code bin/manual}, and uses it in a browser. */
class ManualSiteIT {
    private static final Pattern LINK =
            Pattern.compile("<(?:a|img)\\b[^>]*? (?:href|src)=\"([^\"#:]*)(?:#([^\"]*))?\"");

    @TempDir
    static Path directory;

    private static Path site;

    @BeforeAll
    static void build() throws Exception {
        require("mdbook");
        run(List.of("../../bin/manual", directory.toString()));
        site = directory.resolve("site");
    }

    /** The generator derives anchors and file names by its own rules, which differ from GitHub's. */
    @Test
    void every_link_leads_to_a_page_and_to_an_anchor_in_it() throws IOException {
        Map<Path, String> pages = new HashMap<>();
        try (Stream<Path> files = Files.walk(site)) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".html")).toList()) {
                pages.put(page, Files.readString(page));
            }
        }
        Set<String> broken = new TreeSet<>();
        pages.forEach((page, html) -> {
            for (MatchResult link : LINK.matcher(html).results().toList()) {
                Path target = link.group(1).isEmpty()
                        ? page
                        : page.resolveSibling(link.group(1)).normalize();
                boolean hasAnchor = link.group(2) == null
                        || pages.getOrDefault(target, "").contains(" id=\"" + link.group(2) + '"');
                if (!Files.exists(target) || !hasAnchor) {
                    broken.add(site.relativize(page) + ": " + link.group());
                }
            }
        });
        assertThat(pages).containsKeys(site.resolve("index.html"), site.resolve("reference/limits.html"));
        assertThat(broken).isEmpty();
    }

    @Test
    void a_search_in_the_browser_finds_the_section() throws Exception {
        assertThat(rendered("index.html", "?search=point-in-time+restore"))
                .containsPattern("href=\"operate/archive\\.html\\?highlight=");
    }

    @Test
    void settings_are_shown_as_entries_with_labeled_values() throws Exception {
        assertThat(rendered("reference/configuration.html", ""))
                .containsPattern("href=\"\\.\\./tables[^\"]*\\.css\"")
                .contains("<table class=\"entries\">", "<td data-label=\"default\">")
                .doesNotContain("<table>");
    }

    /** Returns the document after the browser has run its scripts. */
    private static String rendered(String page, String query) throws IOException, InterruptedException {
        require("chromium");
        List<String> command = new ArrayList<>(List.of(
                "chromium",
                "--headless",
                "--disable-gpu",
                "--disable-background-networking",
                "--disable-component-update",
                "--user-data-dir=" + directory.resolve("profile"),
                // The browser's clock advances only while the page is idle.
                "--virtual-time-budget=30000",
                "--dump-dom",
                site.resolve(page).toUri() + query));
        if (System.getProperty("user.name").equals("root")) {
            command.add("--no-sandbox");
        }
        return run(command);
    }

    private static void require(String program) {
        RequiredTools.require(
                Stream.of(System.getenv("PATH").split(File.pathSeparator))
                        .anyMatch(path -> Files.isExecutable(Path.of(path, program))),
                program + " is not on the PATH");
    }

    private static String run(List<String> command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(directory, "output", ".txt");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES))
                    .as("%s ends", command)
                    .isTrue();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        String text = Files.readString(output);
        assertThat(process.exitValue()).as(text).isZero();
        return text;
    }
}
