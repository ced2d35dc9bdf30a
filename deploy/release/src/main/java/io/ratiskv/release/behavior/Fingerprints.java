package io.ratiskv.release.behavior;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LambdaExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.PrimitiveTypeTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.lang.model.element.AnnotationMirror;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.Elements;
import org.jspecify.annotations.Nullable;

/**
 * Reduces each test to a text that is equal in two releases if the test has at most been renamed or reworded.
 *
 * <p>The text covers the method, the annotations, setup and teardown of its class, and all that these use in their own
 * files and superclasses. It omits the names of these declarations, comments, layout, tags and the descriptions of
 * assertions. Any other helper counts only by its name.
 *
 * <p>It also omits timeouts: a timeout is a duration that is passed to a call or an annotation, unless an assertion expects it.
 */
final class Fingerprints {
    private static final String TEST = "Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate|Property|Example";
    private static final String SETUP = "(Before|After).*|Override|DynamicPropertySource";
    private static final Set<String> LABELS =
            Set.of("Tag", "DisplayName", "Order", "SuppressWarnings", "OnBothBoots", "Timeout");
    private static final Set<String> DESCRIPTIONS = Set.of("as", "describedAs", "withFailMessage");

    /** The name and the arguments of a call that does nothing but replace a default timeout. */
    private static final String SETS_TIMEOUT =
            "(?i)(atMost|\\w*timeout|\\w*deadline) [^>]+|set.*election-timeout-.*|\\w*ElectionTimeouts ";

    /** The package and the name of a method whose arguments are expected values. */
    private static final String EXPECTS = "org.assertj.* (?!assertThat|.*Within).*";

    private final Trees trees;
    private final Elements elements;
    private final boolean includesSoak;

    Fingerprints(Trees trees, Elements elements, boolean includesSoak) {
        this.trees = trees;
        this.elements = elements;
        this.includesSoak = includesSoak;
    }

    /** Returns the texts by {@code CLASS#METHOD}, with inherited and nested tests, but no disabled ones. */
    Map<String, String> of(TypeElement type) {
        return of(type, type.getSimpleName().toString(), "");
    }

    private Map<String, String> of(TypeElement type, String name, String outerSetup) {
        List<? extends Element> members = elements.getAllMembers(type).stream()
                .filter(member -> trees.getPath(member) != null && !has(member, "Disabled"))
                .filter(member -> includesSoak || !isSoak(member))
                .toList();
        // Tests that run in a fixed order may depend on each other, so a change of one is a change of all.
        boolean isOrdered = has(type, "TestMethodOrder");
        // A superclass without tests is a helper, which starts servers or cleans up.
        List<Element> testClasses = Stream.concat(
                        Stream.of(type),
                        members.stream().filter(member -> has(member, TEST)).map(Element::getEnclosingElement))
                .toList();
        String setup = outerSetup
                + new Text(members).of(type)
                + members.stream()
                        .filter(member -> testClasses.contains(member.getEnclosingElement()))
                        .filter(member -> has(member, TEST) ? isOrdered && !isSoak(member) : has(member, SETUP))
                        .map(member -> new Text(members).of(member))
                        .sorted()
                        .toList();
        Map<String, String> tests = new TreeMap<>();
        for (Element member : members) {
            if (member instanceof TypeElement nested && has(nested, "Nested|Group")) {
                tests.putAll(of(nested, name + "$" + nested.getSimpleName(), setup));
            } else if (member.getKind() == ElementKind.METHOD && has(member, TEST)) {
                tests.merge(name + "#" + member.getSimpleName(), setup + new Text(members).of(member), String::concat);
            }
        }
        return tests;
    }

    private boolean isSoak(Element member) {
        return annotations(member).anyMatch(tag -> tag.toString().contains(".Tag(\"soak\")"));
    }

    private boolean isTimeout(TreePath path) {
        TreePath parent = path.getParentPath();
        boolean hasUnit = false;
        if (parent.getLeaf() instanceof MethodInvocationTree call) {
            int next = call.getArguments().indexOf(path.getLeaf()) + 1;
            hasUnit = next > 0
                    && next < call.getArguments().size()
                    && typeOf(new TreePath(parent, call.getArguments().get(next)))
                            .endsWith(".TimeUnit");
        }
        return (hasUnit || isDuration(path)) && isInput(path);
    }

    /** Zero is no duration, because it selects another behavior, such as not waiting. */
    private boolean isDuration(TreePath path) {
        if (path.getLeaf() instanceof VariableTree variable) {
            return variable.getInitializer() != null && isDuration(new TreePath(path, variable.getInitializer()));
        }
        return path.getLeaf() instanceof LiteralTree literal
                ? String.valueOf(literal.getValue()).matches("(\\S+[=:])?[1-9]\\d*(ms|s|m|h)}?")
                : typeOf(path).matches("java.time.Duration|.*\\.TimeUnit")
                        && !path.getLeaf().toString().endsWith("ZERO");
    }

    /** Returns the type of a variable, or the class of a method. */
    private String typeOf(TreePath path) {
        Element element = trees.getElement(path);
        return element == null
                ? ""
                : String.valueOf(
                        element.getKind() == ElementKind.METHOD ? element.getEnclosingElement() : element.asType());
    }

    /** Returns whether a call or an annotation receives this value, and no assertion expects it. */
    private boolean isInput(TreePath value) {
        boolean isInput = value.getParentPath().getLeaf() instanceof AssignmentTree
                && value.getParentPath().getParentPath().getLeaf() instanceof AnnotationTree;
        for (TreePath path = value;
                path.getLeaf() instanceof ExpressionTree && !(path.getLeaf() instanceof LambdaExpressionTree);
                path = path.getParentPath()) {
            Tree parent = path.getParentPath().getLeaf();
            Element method = trees.getElement(path.getParentPath());
            if (method instanceof ExecutableElement
                    && (parent instanceof MethodInvocationTree call
                            ? !call.getMethodSelect().equals(path.getLeaf())
                            : parent instanceof NewClassTree)) {
                String name = elements.getPackageOf(method) + " " + method.getSimpleName();
                // In assertThat(call(TIMEOUT)), the inner call has received the value.
                if (name.matches(EXPECTS) || (!isInput && name.matches(".* (assert.*|during|atLeast)"))) {
                    return false;
                }
                // A list or an instant only carries the value.
                isInput |= !name.matches("java.(time|util) .*");
            }
        }
        return isInput;
    }

    private boolean has(Element element, String names) {
        return annotations(element)
                .map(annotation -> annotation.getAnnotationType().asElement().getSimpleName())
                .anyMatch(name -> name.toString().matches(names));
    }

    /** Includes the annotations of annotations. */
    private Stream<AnnotationMirror> annotations(Element element) {
        return elements.getAllAnnotationMirrors(element).stream()
                .flatMap(annotation -> Stream.concat(
                        Stream.of(annotation),
                        annotation.getAnnotationType().asElement().getAnnotationMirrors().stream()));
    }

    /** Writes one declaration, followed by those that it uses of its file or class. Numbers replace their names. */
    private final class Text extends TreePathScanner<@Nullable Void, @Nullable Void> {
        private final StringBuilder text = new StringBuilder();
        private final List<Element> declarations = new ArrayList<>();
        private final List<? extends Element> members;

        Text(List<? extends Element> members) {
            this.members = members;
        }

        String of(Element root) {
            declarations.add(root);
            for (int i = 0; i < declarations.size(); i++) {
                Element declaration = declarations.get(i);
                TreePath path = trees.getPath(declaration);
                boolean isTestClass = path.getParentPath().getParentPath() == null || has(declaration, "Nested|Group");
                if (isTestClass && path.getLeaf() instanceof ClassTree type) {
                    scan(new TreePath(path, type.getModifiers()), null);
                } else if (declaration.getEnclosingElement() instanceof TypeElement || isDuration(path)) {
                    scan(path, null);
                }
            }
            return text.toString();
        }

        @Override
        public @Nullable Void scan(@Nullable Tree tree, @Nullable Void unused) {
            if (tree == null
                    || (tree instanceof AnnotationTree annotation
                            && LABELS.contains(annotation.getAnnotationType().toString()))) {
                return null;
            }
            TreePath path = new TreePath(getCurrentPath(), tree);
            Element element = trees.getElement(path);
            // The declaration of a duration is written only if one of its uses counts.
            if (tree instanceof VariableTree ? isDuration(path) : isTimeout(path)) {
                return null;
            }
            if (tree instanceof MethodInvocationTree call
                    && call.getMethodSelect() instanceof MemberSelectTree method
                    && (isDescription(element)
                            || (method.getIdentifier() + " " + call.getArguments()).matches(SETS_TIMEOUT))) {
                return scan(method.getExpression(), null);
            }
            boolean isName = tree instanceof IdentifierTree || tree instanceof MemberSelectTree;
            if (isName && element instanceof TypeElement) {
                // Without its package, which a helper may have changed.
                addName(element);
                return null;
            }
            text.append('(').append(tree.getKind().name());
            if (tree instanceof LiteralTree || tree instanceof PrimitiveTypeTree || (isName && element == null)) {
                text.append(tree);
            } else if (element != null
                    && (isName || tree instanceof MemberReferenceTree || tree instanceof VariableTree)) {
                addName(element);
            }
            super.scan(tree, null);
            text.append(')');
            return null;
        }

        private boolean isDescription(@Nullable Element method) {
            return method != null
                    && DESCRIPTIONS.contains(method.getSimpleName().toString())
                    && elements.getPackageOf(method).toString().startsWith("org.assertj.");
        }

        @Override
        public @Nullable Void visitAnnotation(AnnotationTree annotation, @Nullable Void unused) {
            // A source of arguments is named in a string, or has the name of its test.
            String names = getCurrentPath().getParentPath().getParentPath().getLeaf() instanceof MethodTree method
                    ? annotation + "\"" + method.getName() + "\""
                    : annotation.toString();
            members.stream()
                    .filter(member -> names.contains("\"" + member.getSimpleName() + "\""))
                    .forEach(this::addName);
            return super.visitAnnotation(annotation, null);
        }

        private void addName(Element element) {
            TreePath path = trees.getPath(element);
            boolean isOwn = members.contains(element)
                    || (path != null
                            && path.getCompilationUnit().equals(getCurrentPath().getCompilationUnit()));
            if (isOwn && !declarations.contains(element)) {
                declarations.add(element);
            }
            text.append(' ').append(isOwn ? "#" + declarations.indexOf(element) : element.getSimpleName());
        }
    }
}
