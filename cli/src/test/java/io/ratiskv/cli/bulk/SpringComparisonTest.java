package io.ratiskv.cli.bulk;

import static java.util.stream.Collectors.joining;
import static net.jqwik.api.Arbitraries.frequencyOf;
import static net.jqwik.api.Arbitraries.just;
import static net.jqwik.api.Combinators.combine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.Tuple;
import net.jqwik.api.statistics.Statistics;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Gives generated files of several documents to {@code kvctl load} and to Spring Boot's loader. An application must see
 * the same settings in the loaded keys as in the file, and a file whose settings depend on the platform is refused.
 */
@Tag("extended")
final class SpringComparisonTest {
    private static final int DOCUMENTS_MAX = 5;
    private static final Arbitrary<String> PROFILE = Arbitraries.of("dev", "prod", "eu-West", "default");

    /** A setting with one value, or a list with numbered elements. */
    record Entry(String name, List<String> values, boolean isList) {
        String yaml(boolean isNested) {
            String text = values.stream().map(value -> "'" + value + "'").collect(joining(", "));
            String[] parts = isNested ? name.split("\\.", -1) : new String[] {name};
            return IntStream.range(0, parts.length)
                            .mapToObj(depth -> "  ".repeat(depth) + parts[depth] + ":")
                            .collect(joining("\n"))
                    + (isList ? " [" + text + "]" : " " + text) + "\n";
        }

        String properties() {
            return isList && !values.isEmpty()
                    ? IntStream.range(0, values.size())
                            .mapToObj(i -> name + "[" + i + "]=" + values.get(i) + "\n")
                            .collect(joining())
                    : name + "=" + String.join("", values) + "\n";
        }
    }

    /** @param separator the lines before the document in a properties file */
    record Document(List<Entry> entries, String separator, boolean isNested) {
        String text(SourceFormat format, int number) {
            StringBuilder text = new StringBuilder(format == SourceFormat.YAML ? "---\n" : separator);
            for (int i = 0; i < entries.size(); i++) {
                // Only one entry is nested, because YAML forbids a second key 'spring'.
                Entry entry = entries.get(i);
                text.append(format == SourceFormat.YAML ? entry.yaml(isNested && i == 0) : entry.properties());
            }
            return text + "document" + number + ": applied\n";
        }
    }

    @Property(tries = 400, edgeCases = EdgeCasesMode.NONE)
    void an_application_sees_the_same_settings_in_the_store_as_in_the_file(
            @ForAll("files") List<Document> documents,
            @ForAll("formats") SourceFormat format,
            @ForAll("commandLines") Set<String> profiles)
            throws IOException {
        String text = IntStream.range(0, documents.size())
                .mapToObj(number -> documents.get(number).text(format, number))
                .collect(joining());
        if (!text.contains("activate")) {
            // Without a condition, the file need not be Spring's, so different spellings remain different settings.
            text = text.replace("poolSize", "pool-size").replace("allHosts", "all-hosts");
        }
        Path file = Files.createTempFile("settings", "." + format.name().toLowerCase(Locale.ROOT));
        try {
            Files.writeString(file, text);
            Map<String, Object> expected = readBySpring(file, profiles, "kubernetes");
            boolean dependsOnPlatform = !expected.equals(readBySpring(file, profiles, "none"));
            boolean choosesProfiles = documents.stream()
                    .flatMap(document -> document.entries().stream())
                    .anyMatch(entry -> entry.name().matches("spring\\.profiles\\.(active|default)"));
            Set<String> named = profiles.isEmpty() && choosesProfiles ? Set.of("default") : profiles;
            if (dependsOnPlatform) {
                String refused = text;
                assertThatThrownBy(() -> load(refused, format, named), "%s", text)
                        .hasMessageContaining("cannot be evaluated");
                return;
            }
            Map<String, Object> keys = load(text, format, named);
            assertThat(settingsOf(environment(keys))).as(text).isEqualTo(expected);
            assertThat(keys.keySet()).as(text).noneMatch(key -> key.startsWith("spring.config."));
            Statistics.collect(
                    expected.keySet().stream()
                                            .filter(name -> name.startsWith("document"))
                                            .count()
                                    < documents.size()
                            ? "skipped a document"
                            : "loaded all documents");
        } finally {
            Files.delete(file);
        }
    }

    @Provide
    Arbitrary<SourceFormat> formats() {
        return Arbitraries.of(SourceFormat.YAML, SourceFormat.PROPERTIES);
    }

    @Provide
    Arbitrary<Set<String>> commandLines() {
        return PROFILE.set().ofMaxSize(2);
    }

    /** Documents that select profiles come first and have no condition, as Spring requires. */
    @Provide
    Arbitrary<List<Document>> files() {
        Arbitrary<Entry> selection = entries(
                Arbitraries.of(
                        "spring.profiles.active",
                        "spring.profiles.default",
                        "spring.profiles.include",
                        "spring.profiles.group.dev",
                        "spring.profiles.group.eu-West",
                        "spring.profiles.group.default"),
                PROFILE);
        Arbitrary<Entry> onProfile = entries(
                Arbitraries.of("on-profile", "onProfile", "on_profile").map(name -> "spring.config.activate." + name),
                expressions(2));
        Arbitrary<Entry> onPlatform = Arbitraries.of("on-cloud-platform", "onCloudPlatform")
                .map(name -> new Entry("spring.config.activate." + name, List.of("kubernetes"), false));
        Arbitrary<List<Entry>> conditions = frequencyOf(
                Tuple.of(16, onProfile.map(List::of)),
                Tuple.of(3, just(List.<Entry>of())),
                Tuple.of(1, onPlatform.map(List::of)),
                Tuple.of(1, combine(onProfile, onPlatform).as(List::of)));
        Arbitrary<String> separators =
                Arbitraries.of("#---\n", "!---\n", "#--- \r\n", "# above\n\n#---\n\n", "! above\n#---\n");
        // These join two documents, so they precede only one without a condition.
        Arbitrary<String> noSeparators = Arbitraries.of(
                "# above\n#---\n", "#---\n# below\n", "#---\n\n! below\n", " #---\n", "#----\n", "long=a\\\n#---\n");
        Arbitrary<List<Document>> common = documents(
                        selection.list().ofMaxSize(3).uniqueElements(Entry::name), separators, values())
                .list()
                .ofMinSize(1)
                .ofMaxSize(2);
        Arbitrary<List<Document>> others = frequencyOf(
                        Tuple.of(3, documents(conditions, separators, values())),
                        Tuple.of(1, documents(just(List.of()), noSeparators, just(List.of()))))
                .list()
                .ofMinSize(1)
                .ofMaxSize(DOCUMENTS_MAX - 2);
        return combine(common, others).as(SpringComparisonTest::concat);
    }

    private static Arbitrary<Document> documents(
            Arbitrary<List<Entry>> heads, Arbitrary<String> separators, Arbitrary<List<Entry>> values) {
        return combine(heads, values, separators, Arbitraries.of(true, false))
                .as((head, rest, separator, isNested) -> new Document(concat(head, rest), separator, isNested));
    }

    private static Arbitrary<List<Entry>> values() {
        Arbitrary<String> value = Arbitraries.of("a", "b c", "#alerts", "${HOME}", "${port:1}", "x=y", "010", "");
        Arbitrary<Entry> single = combine(Arbitraries.of("port", "db.pool-size", "db.poolSize"), value)
                .as((name, text) -> new Entry(name, List.of(text), false));
        Arbitrary<Entry> list = entries(Arbitraries.of("all-hosts", "allHosts"), Arbitraries.of("a", "b", "${c}"));
        return frequencyOf(Tuple.of(1, single), Tuple.of(1, list))
                .list()
                .ofMaxSize(3)
                .uniqueElements(entry -> entry.name().replace("-", "").toLowerCase(Locale.ROOT));
    }

    /** Lists in both of Spring's forms: with numbered elements, or as one value with commas. */
    private static Arbitrary<Entry> entries(Arbitrary<String> names, Arbitrary<String> elements) {
        return combine(names, elements.list().ofMaxSize(3), Arbitraries.of(",", ", ", ""))
                .as((name, list, comma) -> comma.isEmpty()
                        ? new Entry(name, list, true)
                        : new Entry(name, List.of(String.join(comma, list)), false));
    }

    private static Arbitrary<String> expressions(int depth) {
        Arbitrary<String> operand = depth == 0
                ? PROFILE
                : frequencyOf(
                        Tuple.of(3, PROFILE), Tuple.of(1, expressions(depth - 1).map(inner -> "(" + inner + ")")));
        return combine(
                        combine(Arbitraries.of("", "", "!", "! "), operand)
                                .as(String::concat)
                                .list()
                                .ofMinSize(1)
                                .ofMaxSize(3),
                        Arbitraries.of(" & ", "&", " && ", " | ", "|", " || "))
                .as((operands, operator) -> String.join(operator, operands));
    }

    private static Map<String, Object> load(String text, SourceFormat format, Set<String> profiles) throws IOException {
        Map<String, Object> keys = new LinkedHashMap<>();
        try (RowSource rows = format.open(
                new StringReader(text),
                new SourceFormat.Details("", Optional.empty(), true, ".", profiles),
                new KeyMapping("", List.of(), "/", Optional.empty()))) {
            for (Optional<SourceRow> row = rows.next(); row.isPresent(); row = rows.next()) {
                keys.put(row.get().key().utf8(), row.get().value().utf8());
            }
        }
        return keys;
    }

    private static Map<String, Object> readBySpring(Path file, Set<String> profiles, String platform) {
        Map<String, Object> commandLine = new LinkedHashMap<>();
        commandLine.put("spring.config.location", file.toUri().toString());
        commandLine.put("spring.main.cloud-platform", platform);
        commandLine.put("spring.profiles.active", profiles.isEmpty() ? "default" : String.join(",", profiles));
        ConfigurableEnvironment environment = environment(commandLine);
        ConfigDataEnvironmentPostProcessor.applyTo(environment);
        return settingsOf(environment);
    }

    /** Unlike a standard environment, it does not read the variables and system properties of the test. */
    private static ConfigurableEnvironment environment(Map<String, Object> properties) {
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        environment.getPropertySources().addFirst(new MapPropertySource("given", properties));
        return environment;
    }

    /** Binds the generated settings without expanding variables. */
    private static Map<String, Object> settingsOf(ConfigurableEnvironment environment) {
        Binder binder = new Binder(ConfigurationPropertySources.from(environment.getPropertySources()));
        List<String> markers = IntStream.range(0, DOCUMENTS_MAX)
                .mapToObj(number -> "document" + number)
                .toList();
        Map<String, Object> settings = new TreeMap<>();
        for (String name : concat(markers, List.of("port", "db.pool-size", "long"))) {
            binder.bind(name, String.class).ifBound(value -> settings.put(name, value));
        }
        binder.bind("all-hosts", Bindable.listOf(String.class)).ifBound(hosts -> settings.put("hosts", hosts));
        return settings;
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        List<T> both = new ArrayList<>(first);
        both.addAll(second);
        return both;
    }
}
