package io.ratiskv.spring;

import static io.ratiskv.testing.docs.Markdown.code;
import static io.ratiskv.testing.docs.Markdown.link;
import static io.ratiskv.testing.docs.Markdown.text;
import static java.util.stream.Collectors.joining;

import io.ratiskv.testing.docs.GeneratedPage;
import io.ratiskv.testing.docs.Markdown;
import io.ratiskv.testing.docs.Section;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.util.ClassUtils;

/** Generates {@code docs/reference/spring-properties.md} from the configuration metadata. */
class SpringReferenceTest {
    private static final String INTRODUCTION = """
            This page lists every property of the Spring Boot starter. The guide is [Spring Boot](../develop/spring.md).
            An unknown property under `ratis-kv` in a configuration file stops the application at startup.

            `NAME` stands for a name that you choose. In a properties file, write a name or another map key that has special
            characters in brackets, as in `ratis-kv.cache.times-to-live[a/b]`. Give each duration a unit, as in `500ms`,
            `10s` or `2d`, because Spring reads a plain number as milliseconds.
            """;

    private static final List<Section> SECTIONS = List.of(
            new Section(
                    "Client",
                    "ratis-kv\\.(?!queues)[^.]*",
                    "See [The client bean](spring.md#the-client-bean) and [Security](../operate/security.md)."),
            new Section(
                    "Listeners and queues",
                    "ratis-kv\\.(listeners|declarations|queues).*",
                    "See [Queue declarations](spring.md#queue-declarations) and, for the meaning and default of each"
                            + " setting, [Queue settings](queues.md#queue-settings). For the three maximums of messages,"
                            + " bytes and failures, `handler-time` and `dedupe-time`, 0 selects the default."),
            new Section(
                    "Cache and locks",
                    "ratis-kv\\.(cache|locks)\\..*",
                    "See [Cache, locks and scheduled jobs](../develop/spring-cache.md)."),
            new Section(
                    "Service discovery",
                    "ratis-kv\\.discovery\\..*",
                    "See [Service discovery](../develop/spring-discovery.md)."),
            new Section(
                    "Transactions and sagas",
                    "ratis-kv\\.(transactions|sagas)\\..*",
                    "See [Transactions](../develop/transactions.md) and [Sagas](../develop/sagas.md)."),
            new Section(
                    "Outbox", "ratis-kv\\.outbox\\..*", "See [Outbox and table sync](../develop/spring-outbox.md)."),
            new Section(
                    "Sync jobs",
                    "ratis-kv\\.sync\\.(enabled|outboxes|captures|follows).*",
                    "For the meaning and default of each setting, see [Outbox](#outbox),"
                            + " [Capture](table-sync.md#capture), [Following a prefix](table-sync.md#following-a-prefix)"
                            + " and, for `data-source`, the [guide](../develop/spring-outbox.md#table-sync)."),
            new Section(
                    "Table sets",
                    "ratis-kv\\.sync\\..*-sets.*",
                    "For the meaning and default of each setting, see [Table sets](table-sets.md#settings)."),
            new Section("Health indicators", "management\\..*", "These properties need Spring Boot Actuator."));

    /** Queues and jobs have the same settings without Spring, so their own pages describe them. */
    private static final String SHARED_SETTINGS = "ratis-kv\\.(queues|sync\\.[^.]*)\\.\\*\\.(?!declare|bindings).*";

    @Test
    void the_spring_properties_page_matches_the_configuration_metadata() throws IOException {
        Markdown page = new Markdown("Spring properties", "the starter's spring-configuration-metadata.json")
                .paragraphs(INTRODUCTION)
                .paragraphs(SECTIONS.stream()
                        .map(section -> link(section.title(), section.title()))
                        .collect(joining(" · ")));
        Section.group(SECTIONS, Metadata.properties(), Metadata.Property::name)
                .forEach((section, properties) -> describe(page, section, properties));

        GeneratedPage.check("spring-properties.md", page);
    }

    private static void describe(Markdown page, Section section, List<Metadata.Property> properties) {
        List<List<String>> described = new ArrayList<>();
        List<List<String>> shared = new ArrayList<>();
        for (Metadata.Property property : properties) {
            if (property.name().matches(SHARED_SETTINGS)) {
                shared.add(row(property).subList(0, 2));
            } else {
                described.add(row(property));
            }
        }
        page.heading(2, section.title())
                .paragraphs(section.introduction())
                .table(List.of("property", "type", "default", "description"), described)
                .table(List.of("setting", "type"), shared);
    }

    private static List<String> row(Metadata.Property property) {
        return List.of(
                code(property.name().replace("*", "NAME")),
                type(property.type()),
                property.defaultValue().isEmpty() ? "–" : code(property.defaultValue()),
                text(property.description()));
    }

    private static String type(String type) {
        if (type.endsWith(">")) {
            String element = type.replaceFirst("java.util.(List<|Map<java.lang.String,)(.*)>", "$2");
            return (type.startsWith("java.util.List") ? "list of " : "map of ") + type(element);
        }
        Class<?> loaded = ClassUtils.resolveClassName(type, null);
        if (loaded.isEnum()) {
            return Stream.of(loaded.getEnumConstants())
                    .map(value -> code(value.toString().toLowerCase(Locale.ROOT).replace('_', '-')))
                    .collect(joining(", "));
        }
        return loaded.isRecord() ? "objects" : loaded.getSimpleName();
    }
}
