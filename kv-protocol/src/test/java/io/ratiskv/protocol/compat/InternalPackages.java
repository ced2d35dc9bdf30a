package io.ratiskv.protocol.compat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The packages that the root POM excludes from Javadoc, which are therefore not compared with releases either. */
record InternalPackages(List<String> patterns) {
    private static final Pattern EXCLUDED = Pattern.compile("<excludePackageNames>([^<]+)<");

    static InternalPackages read() throws IOException {
        Matcher excluded = EXCLUDED.matcher(Files.readString(repository().resolve("pom.xml")));
        if (!excluded.find()) {
            throw new IllegalStateException("the Javadoc plugin in the root POM has no excludePackageNames");
        }
        return new InternalPackages(List.of(excluded.group(1).strip().split("\\s*:\\s*")));
    }

    static Path repository() {
        Path directory = Path.of("").toAbsolutePath();
        while (!Files.exists(directory.resolve("mvnw"))) {
            directory = directory.getParent();
        }
        return directory;
    }

    /** As in the Javadoc plugin, a leading wildcard matches one or more segments, and any other exactly one. */
    boolean contains(String packageName) {
        return patterns.stream()
                .map(pattern ->
                        pattern.replace(".", "\\.").replaceFirst("^\\*", ".+").replace("*", "[^.]+"))
                .anyMatch(packageName::matches);
    }
}
