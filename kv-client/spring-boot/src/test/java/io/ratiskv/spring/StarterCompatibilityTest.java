package io.ratiskv.spring;

import io.ratiskv.testing.compat.Surface;
import java.io.IOException;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.util.ClassUtils;

class StarterCompatibilityTest {
    private static final String METER = "ratis\\.kv\\.[a-z.]+";

    @Test
    void the_starter_binds_every_released_property() throws Exception {
        Surface properties = new Surface("properties");
        add(
                properties,
                KvProperties.class.getAnnotation(ConfigurationProperties.class).prefix(),
                KvProperties.class);

        properties.assertCompatible();
    }

    /** These meters exist only in an application with a cluster, so their names come from the source. */
    @Test
    void the_starter_has_every_released_meter() throws IOException {
        Surface meters = new Surface("meters");
        Surface.literals("io/ratiskv/spring", METER).forEach(meters::add);

        meters.assertCompatible();
    }

    /** A statement with tags describes the meter or the binder that it names, or else the meter of its file. */
    @Test
    void the_meters_of_the_starter_have_every_released_type_and_tag() throws IOException {
        Surface tags = new Surface("meter-tags");
        try (Stream<Path> files = Files.walk(Path.of("src", "main", "java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String source = Files.readString(file);
                for (String statement : source.split(";\\R", -1)) {
                    addTypeAndTags(tags, statement, source);
                }
            }
        }

        tags.assertCompatible();
    }

    private static void addTypeAndTags(Surface tags, String statement, String source) {
        List<String> types = matches(statement, "(\\w+)\\.builder\\(\\s*\"" + METER);
        if (types.isEmpty()
                && matches(statement, "(Tags\\.of|\\.tags?|lowCardinalityKeyValues?)\\(")
                        .isEmpty()) {
            return;
        }
        String name = "\"(" + METER + ")\"";
        String meter = Stream.of(
                        matches(statement, name), matches(statement, "(\\w+Metrics)\\("), matches(source, name))
                .flatMap(List::stream)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no meter has the tags in " + statement));
        tags.addMetric(
                meter,
                types.isEmpty() ? "source of meters" : types.get(0),
                matches(statement, "\"(?!ratis\\.kv\\.)([a-z][\\w.]*)\","));
    }

    private static List<String> matches(String text, String regex) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static void add(Surface properties, String name, Type type) throws NoSuchMethodException {
        switch (type) {
            case ParameterizedType generic
            when generic.getRawType().equals(Map.class) ->
                add(properties, name + ".*", generic.getActualTypeArguments()[1]);
            case ParameterizedType list -> add(properties, name + "[]", list.getActualTypeArguments()[0]);
            case Class<?> group
            when group.isRecord() -> {
                RecordComponent[] components = group.getRecordComponents();
                Class<?>[] types =
                        Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
                Parameter[] parameters = group.getDeclaredConstructor(types).getParameters();
                for (int i = 0; i < components.length; i++) {
                    Name renamed = parameters[i].getAnnotation(Name.class);
                    String bound = renamed == null ? components[i].getName() : renamed.value();
                    String word = bound.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
                    add(properties, name + "." + word, components[i].getGenericType());
                }
            }
            case Class<?> choice
            when choice.isEnum() ->
                Stream.of(choice.getEnumConstants()).forEach(constant -> properties.add(name + " accepts " + constant));
            default ->
                properties.add(name + " accepts "
                        + ClassUtils.resolvePrimitiveIfNecessary((Class<?>) type)
                                .getSimpleName());
        }
    }
}
