package io.ratiskv.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.spring.KvAutoConfiguration;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Detects a {@link NoSuchMethodError} that the versions of an application's libraries would cause in the starter. */
final class LinkageTest {
    private final Map<String, Optional<ClassModel>> classes = new HashMap<>();

    @Test
    void every_method_and_field_that_the_starter_uses_exists() throws Exception {
        Path starter = Path.of(KvAutoConfiguration.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Set<String> missing = new TreeSet<>();
        try (FileSystem jar = Files.isDirectory(starter) ? null : FileSystems.newFileSystem(starter);
                Stream<Path> files = Files.walk(jar == null ? starter : jar.getPath("/"))) {
            List<Path> own =
                    files.filter(file -> file.toString().endsWith(".class")).toList();
            assertThat(own).isNotEmpty();
            for (Path file : own) {
                for (var constant : ClassFile.of().parse(file).constantPool()) {
                    if (constant instanceof MemberRefEntry member
                            && member.owner().asSymbol().isClassOrInterface()
                            && !has(member.owner().asInternalName(), member)) {
                        missing.add(member.owner().asInternalName() + "." + member.name() + member.type());
                    }
                }
            }
        }

        assertThat(missing).isEmpty();
    }

    private boolean has(String type, MemberRefEntry member) {
        return classes.computeIfAbsent(type, LinkageTest::read)
                .filter(model -> declares(model, member)
                        || Stream.concat(model.superclass().stream(), model.interfaces().stream())
                                .anyMatch(parent -> has(parent.asInternalName(), member)))
                .isPresent();
    }

    private static boolean declares(ClassModel model, MemberRefEntry member) {
        return Stream.concat(
                        model.methods().stream().map(method -> method.methodName() + ":" + method.methodType()),
                        model.fields().stream().map(field -> field.fieldName() + ":" + field.fieldType()))
                .anyMatch((member.name() + ":" + member.type())::equals);
    }

    private static Optional<ClassModel> read(String type) {
        try (InputStream bytes = LinkageTest.class.getResourceAsStream("/" + type + ".class")) {
            return bytes == null ? Optional.empty() : Optional.of(ClassFile.of().parse(bytes.readAllBytes()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
