package io.ratiskv.release.behavior;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TaskEvent;
import com.sun.source.util.TaskListener;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import javax.lang.model.element.Element;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.PackageElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.TypeKind;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * Decides which tests use only the public API, from the symbols that the compiler resolves.
 *
 * <p>A test and its superclasses may refer to nothing of the product but the API. Its helpers may also refer to the
 * classes of members, gateways and {@code kvctl}, which they start and observe, but to no other part of a library. A
 * symbol that this build lacks is not API, because the build fails if a released signature is missing. A helper
 * that no longer compiles is an error, or a refactoring could silently remove all tests that use it.
 */
final class ApiUse {
    private static final Pattern LIBRARY =
            Pattern.compile("io\\.ratiskv\\.(client|transactions|sync|spring|telemetry|junit|rabbitmq)(\\..+)?");
    private static final Pattern MISSING_SYMBOL = Pattern.compile(
            "compiler\\.err\\.(cant\\.resolve|doesnt\\.exist|import\\.static|not\\.def|report\\.access).*");

    /** What one source file refers to. Of several symbols or errors, it keeps the first. */
    private static final class Source {
        final Set<Path> helpers = new LinkedHashSet<>();
        final Set<Path> superclasses = new LinkedHashSet<>();
        final Map<String, String> fingerprints = new HashMap<>();
        boolean usesApiOrKvctl;

        @Nullable
        String libraryInternal;

        @Nullable
        String programInternal;

        @Nullable
        String missing;

        @Nullable
        String error;
    }

    private final Map<Path, Source> sources = new HashMap<>();

    /**
     * @param options name the product as the class path, and the helpers as the source path
     * @param includesSoak whether soak tests get a fingerprint
     */
    ApiUse(Collection<Path> roots, List<String> options, boolean includesSoak) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        List<String> all = new ArrayList<>(options);
        all.addAll(List.of("-Xmaxerrs", "1000000", "--should-stop=ifError=FLOW"));
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask)
                    compiler.getTask(null, files, diagnostics, all, null, files.getJavaFileObjectsFromPaths(roots));
            List<CompilationUnitTree> units = new ArrayList<>();
            task.addTaskListener(new TaskListener() {
                @Override
                public void finished(TaskEvent event) {
                    if (event.getKind() == TaskEvent.Kind.PARSE) {
                        units.add(event.getCompilationUnit());
                    }
                }
            });
            task.analyze();
            for (CompilationUnitTree unit : List.copyOf(units)) {
                scan(unit, Trees.instance(task));
                addFingerprints(
                        unit,
                        Trees.instance(task),
                        new Fingerprints(Trees.instance(task), task.getElements(), includesSoak));
            }
        }
        for (Diagnostic<? extends JavaFileObject> diagnostic : diagnostics.getDiagnostics()) {
            if (diagnostic.getKind() == Diagnostic.Kind.ERROR) {
                addError(diagnostic);
            }
        }
    }

    /** Returns why a test or an example, which may have several files, is not selected, if it is not. */
    Optional<String> obstacle(List<Path> files) {
        Optional<String> internal =
                files.stream().flatMap(file -> useOfInternals(file).stream()).findFirst();
        boolean usesApiOrKvctl =
                files.stream().flatMap(file -> closure(file).stream()).anyMatch(file -> source(file).usesApiOrKvctl);
        return internal.isPresent() || usesApiOrKvctl ? internal : Optional.of("uses neither the API nor kvctl");
    }

    private Optional<String> useOfInternals(Path test) {
        for (Path file : closure(test)) {
            Source source = source(file);
            String subject = file.equals(test) ? "" : file.getFileName() + " ";
            boolean isTest = file.equals(test) || source(test).superclasses.contains(file);
            if (source.libraryInternal != null) {
                return Optional.of(subject + "uses " + source.libraryInternal);
            } else if (source.programInternal != null && isTest) {
                return Optional.of(subject + "uses " + source.programInternal);
            } else if (source.missing != null && isTest) {
                return Optional.of(subject + "uses what is not API and has changed: " + source.missing);
            }
        }
        return Optional.empty();
    }

    /** Returns the first compilation error of a file or of its helpers. */
    Optional<String> error(Path file) {
        return closure(file).stream()
                .map(this::source)
                .flatMap(source -> Optional.ofNullable(source.error).stream())
                .findFirst();
    }

    /** Returns the file and all sources that it depends on, the nearest first. */
    List<Path> closure(Path file) {
        List<Path> found = new ArrayList<>(List.of(file));
        for (int i = 0; i < found.size(); i++) {
            for (Path helper : source(found.get(i)).helpers) {
                if (!found.contains(helper)) {
                    found.add(helper);
                }
            }
        }
        return found;
    }

    /** Returns the {@link Fingerprints} of a class of integration tests. */
    Map<String, String> fingerprints(Path test) {
        return source(test).fingerprints;
    }

    private void addFingerprints(CompilationUnitTree unit, Trees trees, Fingerprints fingerprints) {
        for (Tree declaration : unit.getTypeDecls()) {
            if (trees.getElement(trees.getPath(unit, declaration)) instanceof TypeElement type
                    && type.getSimpleName().toString().endsWith("IT")
                    && !type.getModifiers().contains(Modifier.ABSTRACT)) {
                source(fileOf(unit)).fingerprints.putAll(fingerprints.of(type));
            }
        }
    }

    private void addError(Diagnostic<? extends JavaFileObject> diagnostic) {
        String message = diagnostic.getMessage(Locale.ROOT).replaceAll("\\s+", " ");
        if (diagnostic.getSource() == null) {
            throw new IllegalStateException("the tests cannot be compiled: " + message);
        }
        Source source = source(Path.of(diagnostic.getSource().toUri()));
        if (source.error == null) {
            source.error = Path.of(diagnostic.getSource().toUri()).getFileName() + ": " + message;
        }
        if (source.missing == null
                && MISSING_SYMBOL.matcher(diagnostic.getCode()).matches()) {
            source.missing = message;
        }
    }

    private void scan(CompilationUnitTree unit, Trees trees) {
        Source source = source(fileOf(unit));
        new TreePathScanner<@Nullable Void, @Nullable Void>() {
            @Override
            public @Nullable Void scan(@Nullable Tree tree, @Nullable Void unused) {
                if (tree != null) {
                    Element element = trees.getElement(new TreePath(getCurrentPath(), tree));
                    if (element != null && element.asType().getKind() != TypeKind.ERROR) {
                        addReference(source, element, getCurrentPath().getLeaf(), tree, trees);
                    }
                }
                return super.scan(tree, null);
            }
        }.scan(new TreePath(unit), null);
    }

    private static void addReference(Source source, Element element, Tree parent, Tree tree, Trees trees) {
        boolean isVisible = true;
        TypeElement topLevel = null;
        Element scope = element;
        for (; scope != null && !(scope instanceof PackageElement); scope = scope.getEnclosingElement()) {
            Set<Modifier> modifiers = scope.getModifiers();
            isVisible &= modifiers.contains(Modifier.PUBLIC) || modifiers.contains(Modifier.PROTECTED);
            topLevel = scope instanceof TypeElement type ? type : null;
        }
        String packageName = String.valueOf(scope);
        if (topLevel == null || !packageName.startsWith("io.ratiskv.")) {
            return;
        }
        TreePath declaration = trees.getPath(topLevel);
        if (declaration != null) {
            Path helper = fileOf(declaration.getCompilationUnit());
            source.helpers.add(helper);
            if (parent instanceof ClassTree type && tree.equals(type.getExtendsClause())) {
                source.superclasses.add(helper);
            }
            return;
        }
        String name = topLevel.getQualifiedName() + (element.equals(topLevel) ? "" : "." + element.getSimpleName());
        boolean isInternal = (packageName + ".").contains(".internal.");
        if (!LIBRARY.matcher(packageName).matches()) {
            source.programInternal = source.programInternal == null ? name : source.programInternal;
            source.usesApiOrKvctl |= packageName.equals("io.ratiskv.cli");
        } else if (isInternal || !isVisible) {
            source.libraryInternal = source.libraryInternal == null ? name : source.libraryInternal;
        } else {
            source.usesApiOrKvctl = true;
        }
    }

    private Source source(Path file) {
        return sources.computeIfAbsent(file, _ -> new Source());
    }

    private static Path fileOf(CompilationUnitTree unit) {
        return Path.of(unit.getSourceFile().toUri());
    }
}
