package io.ratiskv.cli;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.session.ClientFactory;
import io.ratiskv.client.AccessControl;
import io.ratiskv.client.Binding;
import io.ratiskv.client.BindingOwner;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.UserInfo;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.testing.TestIssuer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;
import net.jqwik.api.lifecycle.BeforeTry;

/** Applies files to a secured member on which a service declares its own bindings. */
@Tag("shortened")
final class ApplyOwnershipIT {
    private static final String PLATFORM = """
            roles: {admin: {cluster: [admin]}, service: {manage: ['*'], receive: ['*']}}
            users: {admin: {roles: [admin]}, service: {roles: [service], subjects: {test-issuer: [service]}}}
            """;

    private static Path directory;
    private static RealKvctl kvctl;
    private static EmbeddedMember member;
    private static KvClient db;
    private static KvClient service;
    private static AccessControl access;

    sealed interface Step {}

    record Release(List<Team> teams) implements Step {}

    record Rollback(int releases) implements Step {}

    record Declare(Binding binding) implements Step {}

    record Disable(String user) implements Step {}

    /** A file with a role, a user and a queue of one name. */
    record Team(String name, String verb, Set<String> patterns) {
        String text() {
            return """
                    roles: {%1$s: {%2$s: [%1$s]}}
                    users: {%1$s: {roles: [%1$s], subjects: {test-issuer: [%1$s-%2$s]}}}
                    queues: {%1$s: {}}
                    bindings: {%1$s: {%3$s}}
                    """.formatted(name, verb, patterns.isEmpty() ? "" : "t: " + patterns);
        }

        Stream<Binding> bindings() {
            return patterns.stream().map(pattern -> new Binding("t", name, pattern));
        }
    }

    @BeforeContainer
    static void start() throws Exception {
        directory = Files.createTempDirectory("apply");
        kvctl = new RealKvctl(directory);
        Map<String, String> issuer = new TestIssuer(directory).settings();
        member = kvctl.embedSecured(
                "test",
                issuer.entrySet().stream().map(setting -> "--" + setting).toArray(String[]::new));
        write("platform.yaml", PLATFORM);
        kvctl.here("apply", "platform.yaml").expect(0);
        kvctl.here("cert", "issue", "user", "service", "--directory", "cluster/certificates")
                .expect(0);
        db = connect("admin");
        service = connect("service");
        access = db.accessControl();
    }

    @AfterContainer
    static void stop() throws Exception {
        service.close();
        db.close();
        member.close();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    @BeforeTry
    void clear() throws IOException {
        access.users().stream().filter(user -> !user.enabled()).forEach(user -> access.removeUser(user.name()));
        apply(PLATFORM, "--prune").expect(0);
        db.queues().bindings().forEach(one -> db.queues().unbind(one.topic(), one.queue(), one.pattern()));
    }

    @Provide
    Arbitrary<List<Step>> steps() {
        Arbitrary<String> names = Arbitraries.of("a", "b");
        Arbitrary<String> patterns = Arbitraries.of("x", "y.*", "z.#");
        Arbitrary<Team> teams = Combinators.combine(
                        names, Arbitraries.of("read", "receive"), patterns.set().ofMaxSize(2))
                .as(Team::new);
        return Arbitraries.<Step>oneOf(List.of(
                        teams.list().uniqueElements(Team::name).ofMaxSize(2).map(Release::new),
                        Arbitraries.of(0, 1, 2).map(Rollback::new),
                        Combinators.combine(names, patterns)
                                .as((queue, pattern) -> new Declare(new Binding("t", queue, pattern))),
                        names.map(Disable::new)))
                .list()
                .ofSize(12);
    }

    @Property(tries = 5, edgeCases = EdgeCasesMode.NONE)
    void applying_is_idempotent_and_a_rollback_restores_the_access_and_no_service_loses_its_binding(
            @ForAll("steps") List<Step> steps) throws IOException {
        List<Release> newestFirst = new ArrayList<>(List.of(new Release(List.of())));
        Map<Release, Set<Object>> grants = new HashMap<>(Map.of(newestFirst.get(0), grants()));
        Set<Binding> declared = new HashSet<>();
        Set<String> disabled = new HashSet<>();
        for (Step step : steps) {
            if (step instanceof Declare declare) {
                // A binding that a file has made remains the administrators'.
                if (bind(service, declare.binding().queue(), declare.binding().pattern())) {
                    declared.add(declare.binding());
                }
            } else if (step instanceof Disable disable) {
                if (access.users().stream().anyMatch(user -> user.name().equals(disable.user()))) {
                    access.disableUser(disable.user());
                    disabled.add(disable.user());
                }
            } else {
                Release release = step instanceof Rollback rollback
                        ? newestFirst.get(rollback.releases() % newestFirst.size())
                        : (Release) step;
                newestFirst.add(0, release);
                applyTwice(release);

                assertThat(grants()).isEqualTo(grants.computeIfAbsent(release, first -> grants()));
                assertThat(db.queues().bindings())
                        .containsExactlyInAnyOrderElementsOf(Stream.concat(
                                        declared.stream(),
                                        release.teams().stream().flatMap(Team::bindings))
                                .collect(Collectors.toSet()));
                assertThat(access.users())
                        .filteredOn(user -> !user.enabled())
                        .extracting(UserInfo::name)
                        .containsExactlyInAnyOrderElementsOf(disabled);
            }
        }
    }

    private static void applyTwice(Release release) throws IOException {
        List<String> command = new ArrayList<>(List.of("apply", "--prune", "platform.yaml"));
        for (Team team : release.teams()) {
            command.add(write(team.name() + ".yaml", team.text()).toString());
        }
        // A retired team keeps its entry in bindings, which removes the administrators' bindings of its queue.
        for (QueueInfo queue : db.queues().list()) {
            if (release.teams().stream().noneMatch(team -> team.name().equals(queue.name()))) {
                command.add(write(queue.name() + ".yaml", "bindings: {" + queue.name() + ": {}}")
                        .toString());
            }
        }
        kvctl.here(command.toArray(String[]::new)).expect(0);
        RealKvctl.Run second = kvctl.here(command.toArray(String[]::new)).expect(0);
        assertThat(second.out() + second.err()).contains("the cluster matches").doesNotContain("warning");
    }

    @Example
    void only_an_administrator_learns_the_names_of_owners() {
        bind(service, "a", "#");
        bind(db, "b", "#");
        bind(service, "b", "#");
        bind(service, "b", "x");

        BindingOwner named = new BindingOwner(BindingOwner.Kind.USER, "service", false);
        assertThat(db.queues().bindingOwners().values())
                .containsExactly(named, new BindingOwner(BindingOwner.Kind.ADMINISTRATOR, "", true), named);
        BindingOwner own = new BindingOwner(BindingOwner.Kind.USER, "", true);
        assertThat(service.queues().bindingOwners().values())
                .containsExactly(own, new BindingOwner(BindingOwner.Kind.ADMINISTRATOR, "", false), own);
    }

    @Example
    void the_administrators_bindings_are_removed_only_from_queues_that_the_file_names() throws IOException {
        bind(service, "a", "own");
        bind(db, "a", "named");
        bind(db, "b", "unnamed");
        String file = PLATFORM + "queues: {a: {}}\n";

        String login = "--certificates=cluster/certificates/users/service";
        assertThat(apply("queues: {b: {}}", "--dry-run", login).expect(0).err())
                .contains("keeps its binding to topic t with pattern unnamed, whose owner is an administrator");
        for (String key : List.of("", "defaults: '0.7'\n", "defaults: 0.5\n")) {
            assertThat(apply(key + file, "--prune").expect(0).err())
                    .contains("queue b keeps its binding to topic t with pattern unnamed, because no file names");
            assertThat(db.queues().bindings()).extracting(Binding::pattern).containsExactly("own", "unnamed");
        }
        String naming = file + "bindings: {b: {}}";
        String planned = apply(naming, "--dry-run").expect(1).out();
        assertThat(apply(naming).expect(0).out()).isEqualTo(planned).contains("queue b", "pattern unnamed");
        assertThat(db.queues().bindings()).extracting(Binding::pattern).containsExactly("own");
    }

    @Example
    void an_administrator_who_repeats_the_binding_of_a_service_is_told_to_list_it() throws IOException {
        bind(service, "a", "#");
        String login = "--certificates=cluster/certificates/users/service";

        assertThat(kvctl.here("topic", "bind", "t", "a", login).expect(0).err()).isEmpty();
        assertThat(kvctl.here("topic", "bind", "t", "a").expect(0).err()).contains("list it in the file");
    }

    @Example
    void a_pruned_user_stays_disabled_and_keeps_its_password() throws IOException {
        access.addUser("ann", List.of("admin"), "a long password");
        access.disableUser("ann");
        access.addUser("bob", List.of(), "a long password");

        assertThat(apply(PLATFORM, "--prune").expect(0).err()).contains("bob is removed with its password");

        assertThat(access.users()).hasSize(3).contains(new UserInfo("ann", List.of(), false, true));
    }

    @Example
    void a_directory_is_applied_without_its_hidden_entries_and_other_files() throws IOException {
        write("mount/..2027/a.yaml", "bindings: {a: {t: [x]}}");
        Files.createSymbolicLink(directory.resolve("mount/..data"), Path.of("..2027"));
        for (String other : List.of("README.md", "a.yaml~", "a.yaml.bak", "#a.yaml#", ".#a.yaml")) {
            write("mount/" + other, "no definitions");
        }
        assertThat(apply(PLATFORM, "mount", "--prune").expect(2).err()).contains("has no .yaml or .yml file");

        Files.createSymbolicLink(directory.resolve("mount/a.yaml"), Path.of("..data/a.yaml"));
        write("mount/team/b.yml", "queues: {a: {}, nested: {}}");
        kvctl.here("apply", "mount").expect(0);
        assertThat(db.queues().bindings()).containsExactly(new Binding("t", "a", "x"));
        assertThat(db.queues().find("nested")).isPresent();

        Files.delete(directory.resolve("mount/..data"));
        assertThat(kvctl.here("apply", "mount").expect(2).err()).contains("no readable file mount/a.yaml");
        assertThat(kvctl.here("apply", "").expect(2).err()).contains("no readable file");
    }

    @Example
    void files_that_conflict_change_nothing() throws IOException {
        Set<Object> before = grants();

        assertThat(apply("roles: {service: {}}", "platform.yaml").expect(2).err())
                .contains("platform.yaml, line 1: role service appears twice, first in access.yaml, line 1");
        assertThat(grants()).isEqualTo(before);
    }

    @Example
    void an_unknown_issuer_and_a_subject_with_an_asterisk_cause_warnings() throws IOException {
        String file = "users: {a: {service-accounts: [n/a], subjects: {typo: [a], test-issuer: [team-*]}}}";

        assertThat(apply(file).expect(0).err())
                .contains("issuer typo; check security.jwt.issuers", "security.jwt.kubernetes", "team-* is no pattern")
                .doesNotContain("issuer test-issuer");
    }

    @Example
    void an_export_omits_the_bindings_of_services_and_has_the_key_with_which_release_0_8_keeps_them()
            throws IOException {
        bind(service, "a", "declared");
        bind(db, "a", "applied");

        String file = kvctl.here("export").expect(0).out();

        assertThat(file).startsWith("defaults: \"0.7\"").contains("applied").doesNotContain("declared");
        assertThat(kvctl.here("export", "--defaults=0.7").expect(0).out()).isEqualTo(file);
        apply(file, "--prune", "--dry-run").expect(0);
    }

    @Example
    void every_run_warns_about_the_binding_of_a_removed_service() throws IOException {
        kvctl.here("cert", "issue", "user", "retired", "--directory", "cluster/certificates")
                .expect(0);
        access.addUser("retired", List.of("service"));
        try (KvClient retired = connect("retired")) {
            bind(retired, "a", "#");
        }

        for (int run = 0; run < 2; run++) {
            assertThat(apply(PLATFORM, "--prune").expect(0).err()).contains("pattern #, whose owner is removed");
        }

        String listing = PLATFORM + "bindings: {a: {t: ['#']}}";
        assertThat(apply(listing, "--dry-run").expect(0).err()).contains("until you repeat the binding");
        kvctl.here("topic", "bind", "t", "a").expect(0);
        assertThat(apply(listing, "--dry-run").expect(0).err()).doesNotContain("warning");
    }

    @Example
    void a_team_whose_directory_is_missing_is_not_pruned() throws IOException {
        write("teams/platform.yaml", PLATFORM);
        Path team = Files.createSymbolicLink(directory.resolve("teams/shop"), Path.of("gone"));
        assertThat(kvctl.here("apply", "teams", "--prune").expect(2).err()).contains("no readable file teams/shop");

        Files.delete(team);
        write("teams/shop/access.yaml.txt", PLATFORM);
        assertThat(kvctl.here("apply", "teams", "--prune").expect(2).err())
                .contains("skipped teams/shop/access.yaml.txt", "file in teams/shop");
    }

    @Example
    void a_run_fails_if_another_client_changes_the_same_role_meanwhile() throws IOException {
        // The warning about this subject is printed between reading and changing the cluster.
        write("raced.yaml", "roles: {r: {read: [a]}}\nusers: {a: {subjects: {test-issuer: ['*']}}}");
        ByteArrayOutputStream output = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                access.grant("r", List.of(Grant.of(Grant.Verb.OBSERVE)));
            }
        };

        int exitCode = Kvctl.run(
                TestConsole.of(directory, output, output),
                ClientFactory.OVER_NETWORK,
                "apply",
                "raced.yaml",
                "--endpoints=" + member.endpoint(),
                "--certificates=cluster/certificates/users/admin");

        assertThat(output.toString(StandardCharsets.UTF_8)).contains("still needs 'remove role r observe'");
        assertThat(exitCode).isEqualTo(1);
    }

    /** Returns whether the binding is new. */
    private static boolean bind(KvClient client, String queue, String pattern) {
        client.queues().declare(QueueSpec.of(queue));
        return client.queues().bind("t", queue, pattern);
    }

    private static Set<Object> grants() {
        Set<Object> facts = new HashSet<>(access.roles());
        access.users().forEach(user -> user.roles().forEach(role -> facts.add(List.of(user.name(), role))));
        access.tokenSubjects().forEach((user, subjects) -> subjects.forEach(one -> facts.add(List.of(user, one))));
        return facts;
    }

    private static KvClient connect(String user) {
        return KvClient.builder()
                .endpoints(member.endpoint())
                .deadline(TIMEOUT)
                .certificates(kvctl.cluster().resolve("certificates/users/" + user))
                .build();
    }

    private static RealKvctl.Run apply(String file, String... arguments) throws IOException {
        write("access.yaml", file);
        return kvctl.here(Stream.concat(Stream.of("apply", "access.yaml"), Stream.of(arguments))
                .toArray(String[]::new));
    }

    private static Path write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        return Files.writeString(directory.resolve(name), text);
    }
}
