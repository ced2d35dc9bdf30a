package io.ratiskv.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the links, test names and Java examples of the manual. */
class DocsTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path MANUAL = ROOT.resolve("docs");

    private static final Pattern CITED_PAGE = Pattern.compile("\\bdocs/([a-z0-9/-]+\\.md)");
    private static final Pattern TEST_NAME = Pattern.compile("`([A-Z][a-z]\\w*(?:Test|IT))`");
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)#:]*)(?:#([^)]*))?\\)");
    private static final Pattern CODE = Pattern.compile("(?ms)^\\s*```.*?^\\s*```$");
    private static final Pattern JAVA = Pattern.compile("(?s)```java\n(.*?)```");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern ANCHOR = Pattern.compile("<a id=\"([^\"]+)\">");

    @Test
    void every_test_that_a_page_names_exists() throws IOException {
        Set<String> tests;
        try (Stream<Path> files = sourcesIn(ROOT)) {
            tests = files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".java"))
                    .map(name -> name.substring(0, name.length() - ".java".length()))
                    .collect(Collectors.toSet());
        }
        Set<String> missing = new TreeSet<>();
        for (Path page : pages()) {
            TEST_NAME
                    .matcher(Files.readString(page))
                    .results()
                    .map(found -> found.group(1))
                    .filter(name -> !tests.contains(name))
                    .forEach(name -> missing.add(ROOT.relativize(page) + " names " + name));
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void every_link_leads_to_a_file_and_to_a_heading_in_it() throws IOException {
        Set<String> broken = new TreeSet<>();
        Map<Path, Set<String>> anchors = new HashMap<>();
        for (Path page : pages()) {
            for (MatchResult link : LINK.matcher(text(page)).results().toList()) {
                Path target = link.group(1).isEmpty()
                        ? page
                        : page.resolveSibling(link.group(1)).normalize();
                String anchor = link.group(2);
                if (anchor != null && Files.exists(target) && !anchors.containsKey(target)) {
                    anchors.put(target, anchors(target));
                }
                if (!Files.exists(target)
                        || (anchor != null && !anchors.get(target).contains(anchor))) {
                    broken.add(ROOT.relativize(page) + " links to " + link.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    /** The release archive and the site contain the manual without the rest of the repository. */
    @Test
    void no_link_leaves_the_manual() throws IOException {
        List<String> outside = new ArrayList<>();
        for (Path page : manual()) {
            targets(page, text(page)).stream()
                    .filter(target -> !target.startsWith(MANUAL))
                    .forEach(target -> outside.add(ROOT.relativize(page) + " links to " + ROOT.relativize(target)));
        }
        assertThat(outside).isEmpty();
    }

    /** The site contains only the pages that the index lists. */
    @Test
    void the_index_lists_every_page() throws IOException {
        Path index = MANUAL.resolve("README.md");
        List<Path> pages = manual().stream().filter(page -> !page.equals(index)).toList();

        // The reading path above the first section is not part of the navigation.
        String sections = text(index).split("\n## ", 2)[1];
        assertThat(targets(index, sections)).containsExactlyInAnyOrderElementsOf(pages);
    }

    @Test
    void every_page_that_a_source_file_names_exists() throws IOException {
        Set<String> outdated = new TreeSet<>();
        try (Stream<Path> files = sourcesIn(ROOT)) {
            for (Path file : files.filter(DocsTest::isSource).toList()) {
                CITED_PAGE
                        .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .results()
                        .map(found -> found.group(1))
                        .filter(page -> !Files.exists(MANUAL.resolve(page)))
                        .forEach(page -> outdated.add(ROOT.relativize(file) + " names " + page));
            }
        }
        assertThat(outdated).isEmpty();
    }

    /** Skips the output of builds, which changes meanwhile and may contain earlier releases. */
    private static Stream<Path> sourcesIn(Path path) {
        File[] entries = path.toFile().listFiles((parent, name) -> !name.startsWith(".") && !name.equals("target"));
        return entries == null ? Stream.of(path) : Stream.of(entries).flatMap(entry -> sourcesIn(entry.toPath()));
    }

    private static boolean isSource(Path file) {
        String path = "/" + ROOT.relativize(file);
        return path.matches(".*\\.(java|proto|js|json|yaml|sh)") && !path.contains("/compat/");
    }

    private static List<Path> targets(Path page, String text) {
        return LINK.matcher(text)
                .results()
                .filter(link -> !link.group(1).isEmpty())
                .map(link -> page.resolveSibling(link.group(1)).normalize())
                .toList();
    }

    private static List<Path> manual() throws IOException {
        return pages().stream().filter(page -> page.startsWith(MANUAL)).toList();
    }

    /** The build compiles the classes named {@code *Guide}. It runs the tutorial, whose code is not copied. */
    @Test
    void every_java_example_is_part_of_a_compiled_class() throws IOException {
        List<String> compiled = new ArrayList<>();
        try (Stream<Path> files = sourcesIn(ROOT)) {
            for (Path file :
                    files.filter(file -> file.toString().endsWith("Guide.java")).toList()) {
                compiled.add(withoutLayout(Files.readString(file)));
            }
        }
        List<String> examples = new ArrayList<>();
        for (Path page : pages()) {
            if (!page.startsWith(ROOT.resolve("docs/tutorial"))) {
                JAVA.matcher(Files.readString(page)).results().forEach(example -> examples.add(example.group(1)));
            }
        }
        assertThat(examples)
                .isNotEmpty()
                .filteredOn(example -> compiled.stream().noneMatch(source -> source.contains(withoutLayout(example))))
                .as("examples that no class named *Guide contains")
                .isEmpty();
    }

    private static String withoutLayout(String code) {
        return code.replaceAll("(?m)(^|\\s)//.*", "").replaceAll("\\s+", "");
    }

    private static String text(Path page) throws IOException {
        return CODE.matcher(Files.readString(page)).replaceAll("");
    }

    /** As GitHub makes them of headings, and those that are written out. */
    private static Set<String> anchors(Path page) throws IOException {
        String text = text(page);
        return Stream.concat(
                        ANCHOR.matcher(text).results().map(found -> found.group(1)),
                        HEADING.matcher(text)
                                .results()
                                .map(found -> found.group(1)
                                        .toLowerCase(Locale.ROOT)
                                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                                        .replace(' ', '-')))
                .collect(Collectors.toSet());
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> root = Files.list(ROOT);
                Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            Stream<Path> others =
                    Stream.of(ROOT.resolve("jepsen-tests/README.md"), ROOT.resolve("deploy/monitoring/README.md"));
            return Stream.of(root, docs, others)
                    .flatMap(files -> files)
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList();
        }
    }
}
