package io.ratiskv.cli;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.cli.apply.Changes;
import io.ratiskv.cli.apply.DefinitionsExport;
import io.ratiskv.cli.apply.DefinitionsFile;
import io.ratiskv.client.AccessControl;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Quota;
import io.ratiskv.client.RoleInfo;
import io.ratiskv.client.TokenSubject;
import io.ratiskv.client.Unrouted;
import io.ratiskv.client.UserInfo;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.testing.TestSeed;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code kvctl apply} and {@code kvctl export} on one secured member. */
@Tag("shortened")
final class ApplyIT {
    private static final String ADMIN = "roles: {admin: {cluster: [admin]}}\nusers: {admin: {roles: [admin]}}\n";
    private static final List<String> NAMES = List.of(
            "a",
            "no",
            "null",
            "007",
            "<<",
            "~",
            " ",
            "a .. b",
            "x*",
            "it's",
            "a: #b",
            "${x}",
            "jdbc:x",
            "a\\n",
            "é",
            "e\u0301",
            "“q”",
            "😀",
            "a,b",
            "password");

    @TempDir
    static Path directory;

    private static RealKvctl kvctl;
    private static EmbeddedMember member;
    private static KvClient db;
    private static AccessControl access;

    @BeforeAll
    static void start() throws Exception {
        kvctl = new RealKvctl(directory);
        member = kvctl.embedSecured("test");
        db = connect("admin");
        access = db.accessControl();
    }

    @AfterAll
    static void stop() throws Exception {
        db.close();
        member.close();
    }

    @BeforeEach
    void clear() {
        clearAccess();
        db.queues().list().stream()
                .sorted(Comparator.comparing(
                        queue -> queue.spec().deadLetterQueue().isEmpty()))
                .forEach(queue -> db.queues().deleteWithMessages(queue.name()));
        db.queues().topicDefinitions().keySet().forEach(topic -> db.queues().defineTopic(topic, Unrouted.REPORT));
    }

    @Test
    void an_export_reproduces_any_state_also_after_an_interrupted_run() throws IOException {
        Random random = new Random(TestSeed.get());
        for (int i = 0; i < TestSeed.tries(4); i++) {
            clear();
            randomAccess(random);
            List<String> queues = List.of(pick(random, NAMES), pick(random, NAMES), "q");
            queues.forEach(name -> randomQueue(random, name));
            randomQueue(random, "q.dead");
            db.queues().defineTopic(pick(random, NAMES), pick(random, List.of(Unrouted.values())));
            Set<Object> expected = state();
            String file = DefinitionsExport.of(db);
            assertThat(changes(file)).as(file).isEmpty();

            boolean isFresh = i % 2 == 0;
            if (isFresh) {
                clear();
            } else {
                clearAccess();
                randomAccess(random);
                queues.forEach(name -> randomQueue(random, name));
            }
            Set<Object> others = state();
            // Queues are never deleted, such as the dead-letter queue of another definition.
            others.removeIf(fact -> !(fact instanceof QueueSpec queue)
                    || !queue.deadLetterQueue().isEmpty()
                    || expected.contains(fact));
            List<Changes.Change> all = changes(file);
            all.subList(0, random.nextInt(all.size()))
                    .forEach(change -> change.request().run());
            changes(file).forEach(change -> change.request().run());

            expected.addAll(others);
            assertThat(state()).as(file).containsExactlyInAnyOrderElementsOf(expected);
            assertThat(changes(file)).as(file).isEmpty();
        }
    }

    @Test
    void the_file_of_the_manual_is_applied_once_and_a_removed_grant_is_revoked() throws IOException {
        String file = Files.readString(RealKvctl.ROOT.resolve("docs/operate/apply.md"))
                .split("```(yaml)?", -1)[3];
        assertThat(apply(file, "--dry-run").expect(1).out()).contains("write orders/*");
        assertThat(access.users()).hasSize(1);

        apply(file).expect(0);
        assertThat(access.tokenSubjects().get("orders")).containsExactly(TokenSubject.serviceAccount("orders", "api"));
        Files.writeString(directory.resolve("windows.yaml"), file.replace("\n", "\r\n"), UTF_16);
        kvctl.here("apply", "windows.yaml", "--dry-run").expect(0);
        apply(kvctl.here("export").expect(0).out(), "--dry-run", "--prune").expect(0);

        apply(file.replace("read-write:", "read:")).expect(0);
        assertThat(state())
                .contains(List.of("orders", Grant.of(Grant.Verb.READ, KeyRange.prefix("orders/"))))
                .doesNotContain(List.of("orders", Grant.of(Grant.Verb.WRITE, KeyRange.prefix("orders/"))));
    }

    @Test
    void pruning_keeps_the_users_of_the_chart_and_what_the_file_cannot_express() throws IOException {
        apply(
                        "roles: {backup: {cluster: [backup]}, old: {}}\nusers: {backup: {roles: [backup]}, old: {}}\nqueues: {q: {}}")
                .expect(0);
        access.addUser("ann", List.of("old"), "a long password");
        access.disableUser("ann");
        kvctl.here("queue", "send", "q", "body").expect(0);
        long lease = db.leases().grantOnce(Duration.ofHours(1));
        db.queues().define(QueueSpec.of("temporary").withLease(lease));
        db.queues().bind("events", "temporary");

        apply(ADMIN.replace("users: {", "users: {ann: {}, ") + "topics: {events: {}}", "--prune")
                .expect(0);

        assertThat(access.users())
                .hasSize(3)
                .contains(
                        new UserInfo("ann", List.of(), false, true),
                        new UserInfo("backup", List.of("backup"), true, false));
        assertThat(access.roles()).extracting(RoleInfo::name).containsExactly("admin", "backup");
        assertThat(db.queues().peek("q", 0, 10)).hasSize(1);
        assertThat(db.queues().bindings()).hasSize(1);
        assertThat(DefinitionsExport.of(db)).doesNotContain("temporary");
        assertThat(apply("queues: {temporary: {}}").expect(2).err()).contains("ends with a lease");
        assertThat(apply("users: {old: {}}").expect(0).err()).contains("certificates of the removed user old");
        db.leases().revoke(lease);
    }

    @Test
    void omitted_settings_are_reset_but_an_existing_queue_does_not_begin_to_hold_groups() throws IOException {
        QueueSpec old = QueueSpec.of("old").holdingGroups(false);
        db.queues()
                .define(old.messagesMax(7)
                        .keepingExpired()
                        .deadLetterQueue("graves")
                        .overflow(QueueSpec.Overflow.OLDEST_DEAD));
        String file = ADMIN + "queues: {old: {}, new: {}, free: {hold-groups: false}}";

        apply(file).expect(0);

        assertThat(changes(file)).isEmpty();
        assertThat(DefinitionsExport.of(db))
                .contains("free:\n    hold-groups: false\n  new:", "new:\n    hold-groups: true\n  old:")
                .contains("old:\n    hold-groups: false\ntopics:");
        apply("queues: {old: {hold-groups: true}}").expect(0);
        assertThat(db.queues().details("old").info().spec().holdsGroups()).isTrue();
    }

    @Test
    void a_binding_keeps_its_owner() throws IOException {
        apply("roles: {r: {manage: [q], receive: [events]}}\nusers: {bob: {roles: [r]}}\nqueues: {q: {}}")
                .expect(0);
        kvctl.here("cert", "issue", "user", "bob", "--directory", "cluster/certificates")
                .expect(0);
        try (KvClient bob = connect("bob")) {
            bob.queues().bind("events", "q");
        }

        apply("roles: {r: {}}\nbindings: {q: {events: ['#']}}").expect(0);

        assertThat(db.queues().details("q").withheldTopics()).containsExactly("events");
    }

    @Test
    void a_cluster_without_security_takes_queues_and_keeps_every_binding() throws Exception {
        Path home = Files.createDirectory(directory.resolve("open"));
        RealKvctl open = new RealKvctl(home);
        Files.writeString(home.resolve("f"), "queues: {q: {}}\ntopics: {t: {unrouted: refuse}}");
        try (EmbeddedMember unsecured =
                EmbeddedMember.alone(home.resolve("data")).start().awaitReady()) {
            String endpoints = "--endpoints=" + unsecured.endpoint();
            open.here("apply", "f", endpoints).expect(0);
            assertThat(open.here("export", endpoints).expect(0).out())
                    .contains("queues:\n  q:\n    hold-groups: true\ntopics:");

            // Without a login, a binding has no owner.
            open.here("topic", "bind", "t", "q", endpoints).expect(0);
            open.here("apply", "f", endpoints).expect(0);
            assertThat(open.here("apply", "f", "--dry-run", endpoints).expect(0).err())
                    .contains("queue q keeps its binding to topic t with pattern #, whose owner is unknown");
        }
    }

    @Test
    void no_user_or_subject_gets_a_grant_that_neither_file_gives_it() throws IOException {
        apply("""
                roles: {ops: {read: [a]}, wide: {read: ['*']}}
                users: {bob: {roles: [ops]}, gone: {roles: [ops]}, pod: {roles: [wide]}}
                """).expect(0);

        List<String> steps = changes("""
                roles: {admin: {}, ops: {cluster: [admin]}, wide: {read: [b]}}
                users: {admin: {roles: [ops]}, bob: {roles: [wide]}, pod: {roles: [wide], subjects: {i: [s]}}}
                """).stream().map(Object::toString).toList();

        assertThat(steps)
                .containsSubsequence("remove user bob role ops", "remove user gone", "add role ops admin")
                .containsSubsequence(
                        "add user admin role ops",
                        "add role ops admin",
                        "remove role admin admin",
                        "remove user admin role admin")
                .containsSubsequence(
                        "add role wide read b",
                        "remove role wide read *",
                        "add user bob role wide",
                        "add user pod subject s of i");
    }

    @Test
    void a_caller_with_a_token_cannot_lock_itself_out() throws IOException {
        apply("users: {admin: {roles: [admin], subjects: {i: [a, b]}}}").expect(0);
        try {
            for (String rest : List.of("}}", ", subjects: {i: [a]}}, next: {subjects: {i: [b]}}}")) {
                DefinitionsFile file = parse("users: {admin: {roles: [admin]" + rest);
                assertThatThrownBy(() -> Changes.of(file, db, access, false, true, note -> {}))
                        .hasMessageContaining("lock out");
            }
        } finally {
            apply(ADMIN).expect(0);
        }
    }

    @Test
    void two_concurrent_runs_of_one_file_both_succeed() throws Exception {
        Files.writeString(directory.resolve("same.yaml"), "users: {a: {}, b: {}, c: {}, d: {}, e: {}, f: {}, g: {}}");
        FutureTask<RealKvctl.Run> other = new FutureTask<>(() -> kvctl.here("apply", "same.yaml"));
        new Thread(other).start();

        kvctl.here("apply", "same.yaml").expect(0);

        other.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).expect(0);
        assertThat(access.users()).hasSize(8);
    }

    @Test
    void many_users_can_share_an_anchor() throws IOException {
        String users = IntStream.range(0, 60).mapToObj(i -> "u" + i + ": *x, ").collect(Collectors.joining());
        assertThat(changes(ADMIN.replace("users: {", "users: {a: &x {}, " + users)))
                .hasSize(61);
    }

    @Test
    void a_refused_request_is_named_with_the_number_of_changes_before_it() throws IOException {
        apply("roles: {r: {manage: [a*], send: [a*], receive: [a*]}}\nusers: {cid: {roles: [r]}}")
                .expect(0);
        kvctl.here("cert", "issue", "user", "cid", "--directory", "cluster/certificates")
                .expect(0);

        RealKvctl.Run run = apply("queues: {a: {}, b: {}}", "--certificates=cluster/certificates/users/cid");

        assertThat(run.expect(4).err()).contains("made 1 of 2", "add queue b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            user: {a: {}}                                    | line 2: unknown key 'user'
            users: {a: {roles: [missing]}}                   | line 2: role missing is not defined
            users: {a: {password: hunter2}}                  | line 2: passwords are not accepted
            users: {a: {service-accounts: [api]}}            | line 2: service-accounts: 'api' is not
            users: {a: &x {service-accounts: [n/a]}, b: *x}  | line 2: service-accounts: user a has
            users: {a: {quota: {rate: 5.000}}}               | line 2: rate: '5.000' is not
            roles: {a: {read: [a/*/b]}}                      | line 2: read: write NAME
            roles: {a: {read: [b .. a]}}                     | line 2: read:
            roles: {a: {read: [*]}}                          | values that begin with *
            queues: {q: {dedupe-time: 8d}}                   | line 2: dedupe-time:
            queues: {q: {backoff: 1h}}                       | line 2: backoff:
            bindings: {q: {t: [a*]}}                         | line 2: t: * and #
            bindings: {q: {t: [a]}}                          | line 2: there is no permanent queue q
            roles: {admin: {}}                               | the last administrator
            users: {admin: {}, b: {roles: [admin]}}          | who needs it to finish
            """)
    void an_invalid_file_changes_nothing(String line, String message) throws IOException {
        Set<Object> before = state();

        String error =
                apply("topics: {t: {unrouted: refuse}}\n" + line).expect(2).err();

        assertThat(error).contains(message).doesNotContain("hunter2");
        assertThat(state()).isEqualTo(before);
    }

    private static KvClient connect(String user) {
        return KvClient.builder()
                .endpoints(member.endpoint())
                .deadline(TIMEOUT)
                .certificates(kvctl.cluster().resolve("certificates/users/" + user))
                .build();
    }

    private static RealKvctl.Run apply(String file, String... options) throws IOException {
        Files.writeString(directory.resolve("access.yaml"), file);
        return kvctl.here(Stream.concat(Stream.of("apply", "access.yaml"), Stream.of(options))
                .toArray(String[]::new));
    }

    private static List<Changes.Change> changes(String text) throws IOException {
        return Changes.of(parse(text), db, access, true, false, note -> {});
    }

    private static DefinitionsFile parse(String text) throws IOException {
        return DefinitionsFile.read(text, new ByteArrayInputStream(text.getBytes(UTF_8)));
    }

    /** Reads the cluster without the code under test. */
    private static Set<Object> state() {
        Set<Object> facts = new HashSet<>(access.users());
        for (RoleInfo role : access.roles()) {
            facts.add(role.name());
            role.grants().forEach(grant -> facts.add(List.of(role.name(), grant)));
        }
        access.tokenSubjects().forEach((user, subjects) -> facts.add(List.of(user, Set.copyOf(subjects))));
        access.quotas().forEach(usage -> facts.add(usage.quota()));
        for (QueueInfo queue : db.queues().list()) {
            QueueSpec.Backoff backoff = queue.spec().backoff().orElse(QueueSpec.Backoff.DEFAULT);
            facts.add(queue.spec().backoff(backoff.first(), backoff.max(), backoff.multiplier()));
        }
        facts.addAll(db.queues().bindings());
        facts.add(db.queues().topicDefinitions());
        return facts;
    }

    private static void clearAccess() {
        access.users().stream()
                .map(UserInfo::name)
                .filter(name -> !name.equals("admin"))
                .forEach(access::removeUser);
        access.roles().stream()
                .map(RoleInfo::name)
                .filter(name -> !name.equals("admin"))
                .forEach(access::removeRole);
    }

    private static void randomAccess(Random random) {
        List<String> names = List.of("first", "second", pick(random, NAMES));
        for (String role : names) {
            List<Grant> grants = Stream.generate(() -> randomGrant(random))
                    .limit(4)
                    .distinct()
                    .toList();
            access.grant(role, grants);
            if (random.nextInt(5) == 0) {
                access.revoke(role, grants);
            }
        }
        for (String name : names) {
            access.addUser(
                    name, names.stream().filter(any -> random.nextBoolean()).toList());
            Quota.Holder holder = random.nextBoolean() ? Quota.Holder.user(name) : Quota.Holder.role(name);
            access.setQuota(
                    new Quota(holder, pick(random, List.of(Quota.Resource.values())), 1 + random.nextInt(9_999)));
        }
        access.addTokenSubject(pick(random, names), TokenSubject.serviceAccount("shop", "api"));
        access.addTokenSubject(pick(random, names), new TokenSubject(TokenSubject.KUBERNETES, "shop/api"));
        access.addTokenSubject(pick(random, names), new TokenSubject(pick(random, NAMES), pick(random, NAMES)));
    }

    private static Grant randomGrant(Random random) {
        Grant.Verb verb = pick(
                random,
                Stream.of(Grant.Verb.values())
                        .filter(one -> one != Grant.Verb.OTHER)
                        .toList());
        byte[] binary = new byte[1 + random.nextInt(2)];
        random.nextBytes(binary);
        Bytes key = random.nextBoolean() ? Bytes.of(binary) : Bytes.of(pick(random, NAMES));
        List<KeyRange> ranges = List.of(
                KeyRange.all(),
                KeyRange.key(key),
                KeyRange.prefix(key),
                KeyRange.all().atOrAbove(key),
                KeyRange.between(key, key.next()));
        return verb.isRanged() ? Grant.of(verb, pick(random, ranges)) : Grant.of(verb);
    }

    private static void randomQueue(Random random, String name) {
        // Without a stated setting, the implicit dead-letter queue of another queue would remain one.
        QueueSpec spec = QueueSpec.of(name).messagesMax(0);
        for (int i = random.nextInt(6); i > 0; i--) {
            int number = 1 + random.nextInt(9_999);
            Duration time = Duration.ofMillis(number);
            spec = pick(
                    random,
                    List.of(
                            spec.messagesMax(number),
                            spec.bytesMax(number),
                            spec.failuresMax(number),
                            spec.handlerTime(time),
                            spec.dedupeTime(time),
                            spec.timeToLive(time),
                            spec.backoff(time, time.multipliedBy(99), 1 + number / 1_000.0),
                            spec.keepingExpired(),
                            spec.holdingGroups(number % 2 == 0),
                            spec.deadLetterQueue(
                                    name.equals("q") ? "shared.dead" : pick(random, List.of("q", "shared.dead"))),
                            spec.overflow(pick(random, List.of(QueueSpec.Overflow.values())))));
        }
        db.queues().define(spec);
        db.queues().bind(pick(random, NAMES), name, pick(random, List.of("#", "*.a", "a b.#")));
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
