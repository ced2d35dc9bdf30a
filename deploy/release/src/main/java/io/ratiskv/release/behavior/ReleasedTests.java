package io.ratiskv.release.behavior;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.platform.launcher.Launcher;

/**
 * Extracts one release from the Git history, and runs its tests and examples against this build. They run in the
 * release's tree, where {@code bin} and {@code cli/target} are those of this build. A module gets the class path that
 * its tests have in this build.
 */
final class ReleasedTests {
    private static final long PROCESS_MINUTES_MAX = 90;

    private final Path checkout;
    private final Path work;
    private final Path tree;
    private final boolean isDryRun;
    private final Release release;
    private final RepeatedTests repeated;
    private final List<MavenModule> current;
    private final List<MavenModule> released;
    private final Map<String, Boolean> passed = new TreeMap<>();

    ReleasedTests(Path checkout, Release release, RepeatedTests repeated, boolean isDryRun)
            throws IOException, InterruptedException {
        this.checkout = checkout;
        this.work = checkout.resolve("target/released").resolve(release.version());
        this.tree = release.equals(Release.CHECKOUT) ? checkout : work.resolve("tree");
        this.isDryRun = isDryRun;
        this.release = release;
        this.repeated = repeated;
        ProcessBuilder extract =
                new ProcessBuilder("bash", "-euo", "pipefail", "-c", """
                rm -rf "$1/tree" "$1/classes" && mkdir -p "$1/tree"
                git archive "$2" | tar -x -C "$1/tree"
                ln -sf "$PWD"/bin/* "$1/tree/bin"
                rm "$1/tree/bin/build" && ln -s /bin/true "$1/tree/bin/build"
                # Hard links, because tests compare these paths with those that the kernel reports.
                cp -al cli/target "$1/tree/cli/target"
                """, "extract", work.toString(), release.commit());
        if (!tree.equals(checkout)
                && !succeeds(extract.directory(checkout.toFile()).inheritIO())) {
            throw new IOException("cannot extract release " + release.version() + "; fetch the complete Git history");
        }
        this.current = MavenModule.allOf(checkout);
        this.released = MavenModule.allOf(tree);
    }

    /** Returns the directory in this release of a module of this build. Any other name is returned unchanged. */
    String directoryOf(String name) {
        return current.stream()
                .filter(today -> today.directory().equals(checkout.resolve(name)))
                .flatMap(today ->
                        released.stream().filter(module -> module.artifact().equals(today.artifact())))
                .map(MavenModule::name)
                .findFirst()
                .orElse(name);
    }

    /** Records the tests and examples that the checkout runs in CI or in another step of the soak tier. */
    static void recordCheckout(Path checkout, RepeatedTests repeated, Predicate<String> isRequested)
            throws IOException, InterruptedException {
        ReleasedTests today = new ReleasedTests(checkout, Release.CHECKOUT, repeated, true);
        for (MavenModule module : today.current) {
            List<Path> tests = new ArrayList<>();
            for (Path file : files(module.testDirectories("java"), ".*IT\\.java")) {
                if (isRequested.test(nameOf(module, file))) {
                    tests.add(file);
                }
                // An example runs only if a test names its script.
                for (MatchResult script :
                        MavenModule.matches(Files.readString(file), "\"(kv-client/examples/[^/]+)/run\"")) {
                    String example = script.group(1);
                    repeated.add(Release.CHECKOUT, example, example, Map.of("run", today.fingerprint(example)));
                }
            }
            if (!tests.isEmpty() && !module.name().startsWith("deploy")) {
                ApiUse use = new ApiUse(tests, today.compilerOptions(module), true);
                tests.forEach(file ->
                        repeated.add(Release.CHECKOUT, module.name(), module.artifact(), use.fingerprints(file)));
            }
        }
    }

    private static String nameOf(MavenModule module, Path file) {
        return module.name() + " " + file.getFileName().toString().replace(".java", "");
    }

    /** Returns whether each test has passed, by {@code MODULE CLASS#METHOD}. An example is {@code MODULE run}. */
    Map<String, Boolean> run(Predicate<String> isRequested) throws IOException, InterruptedException {
        for (MavenModule module : released) {
            runTests(module, isRequested);
        }
        for (Path script : files(List.of(tree.resolve("kv-client/examples")), "run")) {
            String example = tree.relativize(script.resolveSibling("")).toString();
            if (isRequested.test(example + " run")) {
                runExample(example, script);
            }
        }
        return passed;
    }

    private void runTests(MavenModule module, Predicate<String> isRequested) throws IOException, InterruptedException {
        List<Path> sources = files(module.testDirectories("java"), ".*(?<!Test|-info)\\.java");
        Map<String, Path> tests = new TreeMap<>();
        for (Path file : sources) {
            String test = nameOf(module, file);
            if (!test.endsWith("IT") || !isRequested.test(test)) {
                continue;
            }
            String exclusion = release.exclusions().get(test);
            if (exclusion != null) {
                leaveOut(test, exclusion);
            } else if (module.name().startsWith("deploy")) {
                leaveOut(test, "tests the packaging of its own release");
            } else if (Files.readString(file).contains("\n@Tag(\"soak\")")) {
                leaveOut(test, "is a soak test");
            } else {
                tests.put(test, file);
            }
        }
        if (tests.isEmpty()) {
            return;
        }
        ApiUse use = new ApiUse(sources, compilerOptions(module), false);
        tests.entrySet().removeIf(test -> !isRunnable(test.getKey(), List.of(test.getValue()), use));
        List<String> omitted = new ArrayList<>();
        tests.entrySet().removeIf(test -> {
            Map<String, String> methods = use.fingerprints(test.getValue());
            List<String> same = repeated.add(release, module.name(), module.artifact(), methods);
            omitted.addAll(same);
            return !isNeeded(test.getKey(), methods.size(), same.size());
        });
        if (tests.isEmpty() || isDryRun) {
            return;
        }
        // Also helpers that no test refers to, because frameworks find them by name.
        String classPath = compile(
                module,
                sources.stream().filter(file -> use.error(file).isEmpty()).toList());
        Path results = Files.writeString(work.resolve(module.artifact() + ".results"), "");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                classPath + File.pathSeparator + join(List.of(location(TestRunner.class), location(Launcher.class)))));
        command.addAll(counterpart(module).systemProperties());
        Path omissions = Files.write(work.resolve(module.artifact() + ".omitted"), omitted);
        command.addAll(List.of(TestRunner.class.getName(), results.toString(), omissions.toString()));
        for (Path file : tests.values()) {
            command.add(
                    file.toString().replaceAll(".*/src/test/java/|\\.java$", "").replace('/', '.'));
        }
        boolean isComplete = succeeds(
                logged(new ProcessBuilder(command).directory(module.directory().toFile()), module.name()));
        List<String> lines = Files.readAllLines(results);
        for (String line : lines) {
            String test = module.name() + " " + line.split(" ")[0];
            String exclusion = release.exclusions().get(test);
            if (exclusion != null) {
                leaveOut(test, exclusion);
            } else if (line.endsWith(" ABORTED")) {
                leaveOut(test, "skipped itself");
            } else {
                addResult(test, line.endsWith(" SUCCESSFUL"));
            }
        }
        if (!isComplete) {
            addResult(module.name() + " JVM", false);
            return;
        }
        for (String test : tests.keySet()) {
            if (lines.stream().noneMatch(line -> (module.name() + " " + line).startsWith(test))) {
                leaveOut(test, "is disabled on this machine");
            }
        }
    }

    private void runExample(String example, Path script) throws IOException, InterruptedException {
        String test = example + " run";
        if (Files.exists(script.resolveSibling("pom.xml"))) {
            leaveOut(test, "runs until it is interrupted; the tests of its module run the example");
            return;
        }
        // A script names the module whose class path it needs, and the file in which it expects it.
        Optional<MatchResult> build =
                MavenModule.matches(Files.readString(script), "--output \"\\$built/(\\S+)\" (\\S+)").stream()
                        .findFirst();
        String name = build.map(match -> match.group(2)).orElse("cli");
        MavenModule module = released.stream()
                .filter(candidate -> candidate.name().equals(name))
                .findFirst()
                .orElseThrow();
        List<Path> programs = files(List.of(tree.resolve(example)), ".*\\.java");
        if (!programs.isEmpty()) {
            ApiUse use = new ApiUse(programs, compilerOptions(module), false);
            if (!isRunnable(test, programs, use)) {
                return;
            }
            if (build.isPresent() && !isDryRun) {
                List<Path> helpers = programs.stream()
                        .flatMap(program -> use.closure(program).stream())
                        .filter(file -> !programs.contains(file))
                        .toList();
                Path target = Files.createDirectories(module.directory().resolve("target"));
                Files.writeString(target.resolve(build.get().group(1)), compile(module, helpers));
            }
        }
        List<String> same = repeated.add(release, example, example, Map.of("run", fingerprint(example)));
        if (isNeeded(test, 1, same.size()) && !isDryRun) {
            addResult(test, succeeds(logged(new ProcessBuilder(script.toString()).directory(tree.toFile()), example)));
        }
    }

    /** Returns the files of an example, without its pages and its lines of comments. */
    private String fingerprint(String example) throws IOException {
        StringBuilder text = new StringBuilder();
        for (Path file : files(List.of(tree.resolve(example)), ".*(?<!\\.md)")) {
            text.append(Files.readString(file, StandardCharsets.ISO_8859_1));
        }
        return text.toString().replaceAll("(?m)^ *(#|//|/\\*\\*|\\*/?)( .*)?\n", "");
    }

    /** Prints the decision. */
    private static boolean isNeeded(String test, int methods, int repetitions) {
        if (repetitions == methods) {
            leaveOut(
                    test,
                    methods == 0
                            ? "has only soak tests, or is abstract"
                            : "is the same in this checkout or a later release");
            return false;
        }
        System.out.println("selected  " + test + ": " + (methods - repetitions) + " of " + methods + " tests");
        return true;
    }

    /** Prints the reason if it is not. A test that uses only the API and does not compile has failed. */
    private boolean isRunnable(String test, List<Path> files, ApiUse use) {
        Optional<String> obstacle = use.obstacle(files);
        Optional<String> error =
                files.stream().flatMap(file -> use.error(file).stream()).findFirst();
        if (obstacle.isPresent()) {
            leaveOut(test, obstacle.get());
        } else if (error.isPresent()) {
            System.out.println("broken    " + test + ": " + error.get());
            passed.put(test, false);
        }
        return obstacle.isEmpty() && error.isEmpty();
    }

    /** A test of a parameterized class has several results, and fails if one of them does. */
    private void addResult(String test, boolean hasPassed) {
        if (!hasPassed && passed.getOrDefault(test, true)) {
            System.out.println("failed    " + test);
        }
        passed.merge(test, hasPassed, Boolean::logicalAnd);
    }

    private static void leaveOut(String test, String reason) {
        System.out.println("left out  " + test + ": " + reason);
    }

    /** Returns the class path on which the compiled files run. */
    private String compile(MavenModule module, List<Path> files) throws IOException {
        Path classes = Files.createDirectories(work.resolve("classes").resolve(module.artifact()));
        List<String> arguments = new ArrayList<>(compilerOptions(module));
        arguments.addAll(List.of("-g", "-nowarn", "-encoding", "UTF-8", "-d", classes.toString()));
        files.forEach(file -> arguments.add(file.toString()));
        if (!files.isEmpty()
                && ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)) != 0) {
            throw new IOException("the tests of " + module.name() + " do not compile; the errors are printed above");
        }
        List<Path> classPath = new ArrayList<>(List.of(classes));
        classPath.addAll(module.testDirectories("resources"));
        // This includes today's helpers, for the main classes of members that tests start by name.
        classPath.addAll(classPathInThisBuild(module));
        return join(classPath);
    }

    private List<String> compilerOptions(MavenModule module) throws IOException {
        List<Path> helpers = Stream.concat(Stream.of(module), released.stream())
                .flatMap(other -> other.testDirectories("java").stream())
                .toList();
        List<Path> product = classPathInThisBuild(module).stream()
                .filter(entry -> !isHelper(entry))
                .toList();
        return List.of("-proc:none", "-sourcepath", join(helpers), "-classpath", join(product));
    }

    private boolean isHelper(Path jar) {
        boolean isOfHarness =
                current.stream().anyMatch(module -> !module.isProduct() && jar.startsWith(module.directory()));
        return isOfHarness || (jar.startsWith(checkout) && jar.toString().endsWith("-tests.jar"));
    }

    private List<Path> classPathInThisBuild(MavenModule module) throws IOException {
        MavenModule today = counterpart(module);
        String version =
                MavenModule.matches(today.pom(), "<version>(.+?)<").get(0).group(1);
        // cli has its jar where bin/kvctl looks for it.
        String target = today.name().equals("cli") ? "target" : "target/quick";
        Path jar = today.directory().resolve(target).resolve(today.artifact() + "-" + version + ".jar");
        String dependencies =
                Files.readString(work.resolveSibling("class-paths").resolve(today.artifact()));
        return Stream.concat(
                        Stream.of(jar),
                        Stream.of(dependencies.strip().split(File.pathSeparator))
                                .map(Path::of))
                .toList();
    }

    private MavenModule counterpart(MavenModule module) {
        return current.stream()
                .filter(today -> today.artifact().equals(module.artifact()))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("this build has no module " + module.artifact()));
    }

    private ProcessBuilder logged(ProcessBuilder process, String name) {
        Path log = work.resolve(name.replace('/', '-') + ".log");
        System.out.println("running   " + name + "; the output is in " + checkout.relativize(log));
        // A test that lacks a program fails instead of being skipped.
        process.environment().put("CI", "true");
        process.environment().remove("CLASSPATH");
        return process.redirectErrorStream(true).redirectOutput(log.toFile());
    }

    private static boolean succeeds(ProcessBuilder builder) throws IOException, InterruptedException {
        Process process = builder.start();
        if (process.waitFor(PROCESS_MINUTES_MAX, TimeUnit.MINUTES)) {
            return process.exitValue() == 0;
        }
        System.out.println("killed after " + PROCESS_MINUTES_MAX + " minutes");
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        return false;
    }

    private static List<Path> files(List<Path> directories, String name) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path directory : directories) {
            try (Stream<Path> files = Files.walk(directory)) {
                files.filter(Files::isRegularFile)
                        .filter(file -> file.getFileName().toString().matches(name))
                        .sorted()
                        .forEach(found::add);
            }
        }
        return found;
    }

    private static Path location(Class<?> type) {
        return Path.of(URI.create(
                type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }

    private static String join(Collection<Path> paths) {
        return paths.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }
}
