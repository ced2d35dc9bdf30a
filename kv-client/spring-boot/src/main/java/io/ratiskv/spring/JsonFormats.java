package io.ratiskv.spring;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Finds the application's JSON mapper, without loading a version of Jackson that is absent. */
final class JsonFormats {
    private static final String JACKSON_2 = "com.fasterxml.jackson.databind.ObjectMapper";
    private static final String JACKSON_3 = "tools.jackson.databind.ObjectMapper";
    private static final ClassLoader LOADER = JsonFormats.class.getClassLoader();

    private JsonFormats() {}

    /** Empty unless the object is a mapper for JSON. */
    static Optional<JsonFormat> of(Object mapper) {
        Optional<JsonFormat> format =
                ClassUtils.isPresent(JACKSON_3, LOADER) ? Jackson3Format.of(mapper) : Optional.empty();
        return format.isEmpty() && ClassUtils.isPresent(JACKSON_2, LOADER) ? Jackson2Format.of(mapper) : format;
    }

    /**
     * The mapper among the beans. With both versions of Jackson, it is the one that Spring Boot prefers for HTTP.
     *
     * @throws KvSetupException if there is none, or if there are several and none is primary
     */
    static JsonFormat find(ListableBeanFactory beans, Environment environment) {
        boolean prefersJackson2 = List.of("spring.http.converters", "spring.http.codecs").stream()
                .anyMatch(group ->
                        "jackson2".equalsIgnoreCase(environment.getProperty(group + ".preferred-json-mapper")));
        return (prefersJackson2 ? List.of(JACKSON_2, JACKSON_3) : List.of(JACKSON_3, JACKSON_2))
                .stream()
                        .filter(name -> ClassUtils.isPresent(name, LOADER))
                        .flatMap(name -> find(beans, ClassUtils.resolveClassName(name, LOADER)).stream())
                        .findFirst()
                        .orElseThrow(() -> new KvSetupException(
                                "JSON conversion is needed, but the application has no Jackson mapper for JSON.",
                                "Add the dependency org.springframework.boot:spring-boot-starter-json, or define an"
                                        + " ObjectMapper bean.",
                                null));
    }

    private static Optional<JsonFormat> find(ListableBeanFactory beans, Class<?> mapperType) {
        Optional<JsonFormat> primary = Optional.ofNullable(
                        beans.getBeanProvider(mapperType).getIfUnique())
                .flatMap(JsonFormats::of);
        if (primary.isPresent()) {
            return primary;
        }
        Map<String, ?> mappers = BeanFactoryUtils.beansOfTypeIncludingAncestors(beans, mapperType);
        List<String> names = mappers.entrySet().stream()
                .filter(bean -> of(bean.getValue()).isPresent())
                .map(Map.Entry::getKey)
                .toList();
        if (names.size() > 1) {
            throw new KvSetupException(
                    "The application has several JSON mappers, and none is primary: " + names + ".",
                    "Mark one with @Primary, or define a bean that returns KvJson.of(mapper).",
                    null);
        }
        return names.stream().findFirst().map(beans::getBean).flatMap(JsonFormats::of);
    }
}
