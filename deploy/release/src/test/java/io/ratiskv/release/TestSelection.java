package io.ratiskv.release;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * Finds tests that no command would run, by parsing their sources. The tiers in {@code pom.xml} divide the classes named
 * {@code *Test} and {@code *IT} among them, so a test is lost only if its class has another name, JUnit does not discover
 * it, an annotation disables it, or its tags are wrong.
 */
final class TestSelection {
    private static final Set<String> UNIT_TAGS = Set.of("extended", "soak", "real-time");
    private static final Set<String> INTEGRATION_TAGS = Set.of("smoke", "soak", "shortened", "real-time");
    private static final Pattern TAG = Pattern.compile("[@.]Tag\\((?:value = )?\"([^\"]*)\"\\)");

    /** The conditions that a supported machine meets: Linux, JDK 21, and an installed server. */
    private static final Pattern MET_CONDITION = Pattern.compile("@(EnabledOnOs\\((value = )?OS\\.LINUX"
            + "|DisabledOnOs\\(OS\\.WINDOWS"
            + "|EnabledForJreRange\\(min = JRE\\.JAVA_21"
            + "|EnabledIf\\((value = )?\"isInstalled\")(, disabledReason = .*)?\\)");

    private record Type(Path file, ClassTree tree, @Nullable Type outer) {
        String name() {
            return tree.getSimpleName().toString();
        }

        Type topLevel() {
            return outer == null ? this : outer.topLevel();
        }

        boolean isAbstract() {
            return tree.getKind() == Tree.Kind.INTERFACE
                    || tree.getModifiers().getFlags().contains(Modifier.ABSTRACT);
        }

        Stream<String> supertypeNames() {
            return Stream.concat(Stream.ofNullable(tree.getExtendsClause()), tree.getImplementsClause().stream())
                    .map(TestSelection::simpleName);
        }

        Stream<MethodTree> methods() {
            return tree.getMembers().stream()
                    .filter(MethodTree.class::isInstance)
                    .map(MethodTree.class::cast);
        }

        Stream<Type> withOuterTypes() {
            return Stream.concat(Stream.of(this), Stream.ofNullable(outer).flatMap(Type::withOuterTypes));
        }

        /** Returns the modifiers of the class and of its methods. */
        Stream<ModifiersTree> modifiers() {
            return Stream.concat(Stream.of(tree.getModifiers()), methods().map(MethodTree::getModifiers));
        }
    }

    private final List<Type> types = new ArrayList<>();
    private final Map<String, List<Type>> byName;
    private final Set<String> testAnnotations = new HashSet<>(
            Set.of("Test", "ParameterizedTest", "RepeatedTest", "TestFactory", "TestTemplate", "Property", "Example"));
    private final Set<String> jqwikAnnotations = new HashSet<>(Set.of("Property", "Example"));

    TestSelection(List<Path> sources) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            for (CompilationUnitTree unit : task.parse()) {
                add(Path.of(unit.getSourceFile().toUri()), unit.getTypeDecls(), null);
            }
        }
        byName = types.stream().collect(Collectors.groupingBy(Type::name));
        for (Type type : types) {
            if (type.tree.getKind() == Tree.Kind.ANNOTATION_TYPE && has(type.tree.getModifiers(), testAnnotations)) {
                testAnnotations.add(type.name());
                if (has(type.tree.getModifiers(), jqwikAnnotations)) {
                    jqwikAnnotations.add(type.name());
                }
            }
        }
    }

    private void add(Path file, List<? extends Tree> members, @Nullable Type outer) {
        for (Tree member : members) {
            if (member instanceof ClassTree tree) {
                Type type = new Type(file, tree, outer);
                types.add(type);
                add(file, tree.getMembers(), type);
            }
        }
    }

    /** Returns one sentence for each test that no command runs, or that a mistaken tag puts into the wrong tier. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        for (Type type : types) {
            Stream<String> found = hasTests(type)
                    ? Stream.of(whyNotSelected(type).stream(), ignoredMethods(type), wrongGroups(type), wrongTags(type))
                            .flatMap(some -> some)
                    : Stream.empty();
            Stream.concat(disabled(type), found)
                    .forEach(problem -> problems.add(type.file.getFileName() + ": " + problem));
        }
        return problems;
    }

    /** Returns the files of the test classes that have a test with one of the tags. */
    Set<Path> classesTagged(Set<String> tags) {
        return types.stream()
                .filter(type -> !type.topLevel().isAbstract() && hasTests(type))
                .filter(type -> effectiveTags(type).anyMatch(tags::contains))
                .map(Type::file)
                .collect(Collectors.toSet());
    }

    /** Returns whether the class of that name has a test outside the soak tier. */
    boolean runsInCi(String name) {
        return types.stream()
                .filter(type -> type.name().equals(name) && !isSoak(type.tree.getModifiers()))
                .flatMap(this::testMethods)
                .anyMatch(method -> !isSoak(method.getModifiers()));
    }

    private static boolean isSoak(ModifiersTree modifiers) {
        return TAG.matcher(modifiers.toString())
                .results()
                .anyMatch(tag -> tag.group(1).equals("soak"));
    }

    /** Includes the tags of supertypes, and those of the module's own annotations. */
    private Stream<String> effectiveTags(Type type) {
        Stream<String> annotations = type.modifiers()
                .flatMap(modifiers -> modifiers.getAnnotations().stream())
                .map(annotation -> simpleName(annotation.getAnnotationType()));
        return Stream.concat(
                tags(type),
                resolve(type, Stream.concat(type.supertypeNames(), annotations.distinct()))
                        .flatMap(this::effectiveTags));
    }

    private boolean hasTests(Type type) {
        return type.methods().anyMatch(method -> has(method.getModifiers(), testAnnotations))
                || type.tree.getMembers().stream().anyMatch(this::isRuleOrGroup)
                || supertypes(type).anyMatch(this::hasTests);
    }

    private boolean isRuleOrGroup(Tree member) {
        return (member instanceof VariableTree field && has(field.getModifiers(), Set.of("ArchTest")))
                || (member instanceof ClassTree inner && isGroup(inner));
    }

    private static boolean isGroup(ClassTree tree) {
        return has(tree.getModifiers(), Set.of("Nested", "Group"))
                && !tree.getModifiers().getFlags().contains(Modifier.STATIC)
                && !tree.getModifiers().getFlags().contains(Modifier.PRIVATE);
    }

    private Stream<Type> supertypes(Type type) {
        return resolve(type, type.supertypeNames());
    }

    /** Ignores imports: a name means any test source of that name in the same module. */
    private Stream<Type> resolve(Type type, Stream<String> names) {
        return names.flatMap(name -> byName.getOrDefault(name, List.of()).stream())
                .filter(other -> !other.equals(type) && module(other).equals(module(type)));
    }

    private Optional<String> whyNotSelected(Type type) {
        if (type.isAbstract()) {
            boolean isExtended =
                    types.stream().anyMatch(other -> other.supertypeNames().anyMatch(type.name()::equals));
            return isExtended ? Optional.empty() : Optional.of("no class extends " + type.name());
        }
        if (type.outer == null) {
            return type.name().endsWith("Test") || type.name().endsWith("IT")
                    ? Optional.empty()
                    : Optional.of("the name " + type.name() + " must end with Test or IT");
        }
        if (type.topLevel().name().endsWith("Guide")) {
            return Optional.empty(); // an example of the manual, which is only compiled
        }
        // A test of a JUnit extension launches such a class itself.
        boolean isLaunched = type.topLevel().tree.toString().contains(type.name() + ".class");
        return isGroup(type.tree) || isLaunched
                ? Optional.empty()
                : Optional.of(type.name() + " must be an inner class with @Nested or @Group");
    }

    /** An override may be disabled, which removes an inherited test from one subclass. */
    private static Stream<String> disabled(Type type) {
        return type.modifiers()
                .flatMap(modifiers -> modifiers.getAnnotations().stream()
                        .filter(annotation -> simpleName(annotation.getAnnotationType())
                                .matches(has(modifiers, Set.of("Override")) ? "(En|Dis)abled.+" : "(En|Dis)abled.*")))
                .filter(annotation ->
                        !MET_CONDITION.matcher(annotation.toString()).matches())
                .map(annotation ->
                        "a test of " + type.name() + " is disabled by " + annotation + "; repair or delete it");
    }

    private Stream<String> ignoredMethods(Type type) {
        return type.methods()
                .filter(method -> has(method.getModifiers(), testAnnotations))
                .flatMap(method -> whyIgnored(method).map(reason -> method.getName() + reason).stream());
    }

    private Optional<String> whyIgnored(MethodTree method) {
        ModifiersTree modifiers = method.getModifiers();
        if (modifiers.getFlags().contains(Modifier.PRIVATE)
                || modifiers.getFlags().contains(Modifier.STATIC)) {
            return Optional.of(" must be neither private nor static");
        }
        boolean isVoid = String.valueOf(method.getReturnType()).equals("void");
        if (has(modifiers, Set.of("TestFactory"))) {
            return isVoid ? Optional.of(" must return its tests") : Optional.empty();
        }
        return isVoid || has(modifiers, jqwikAnnotations) ? Optional.empty() : Optional.of(" must return void");
    }

    /** Jupiter looks only into classes with {@code @Nested}, and jqwik only into those with {@code @Group}. */
    private Stream<String> wrongGroups(Type type) {
        return testMethods(type)
                .map(method -> has(method.getModifiers(), jqwikAnnotations) ? "Group" : "Nested")
                .distinct()
                .flatMap(needed -> type.withOuterTypes()
                        .filter(group -> group.outer != null && isGroup(group.tree))
                        .filter(group -> !has(group.tree.getModifiers(), Set.of(needed)))
                        .map(group -> group.name() + " needs @" + needed + " for the tests of " + type.name()));
    }

    private Stream<MethodTree> testMethods(Type type) {
        return Stream.concat(
                type.methods().filter(method -> has(method.getModifiers(), testAnnotations)),
                supertypes(type).flatMap(this::testMethods));
    }

    private static Stream<String> wrongTags(Type type) {
        Set<String> known = new HashSet<>();
        String name = type.topLevel().name();
        if (!name.endsWith("IT")) {
            known.addAll(UNIT_TAGS);
        }
        if (!name.endsWith("Test")) {
            known.addAll(INTEGRATION_TAGS);
        }
        return tags(type).filter(tag -> !known.contains(tag)).map(tag -> "no tier has the tag " + tag + " here");
    }

    /** Returns the literal tags of a class and its methods. A tag that is a constant is private to the tests that use it. */
    private static Stream<String> tags(Type type) {
        return type.modifiers()
                .flatMap(modifiers -> TAG.matcher(modifiers.toString()).results())
                .map(tag -> tag.group(1));
    }

    private static String module(Type type) {
        return type.file.toString().replaceFirst("/src/test/java/.*", "");
    }

    private static boolean has(ModifiersTree modifiers, Set<String> annotations) {
        return modifiers.getAnnotations().stream()
                .map(AnnotationTree::getAnnotationType)
                .map(TestSelection::simpleName)
                .anyMatch(annotations::contains);
    }

    private static String simpleName(Tree type) {
        return type.toString().replaceFirst("<.*", "").replaceFirst(".*\\.", "");
    }
}
