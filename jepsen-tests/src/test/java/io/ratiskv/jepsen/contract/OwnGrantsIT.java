package io.ratiskv.jepsen.contract;

import static io.ratiskv.client.Grant.Verb.ADMIN;
import static io.ratiskv.client.Grant.Verb.OBSERVE;
import static io.ratiskv.client.Grant.Verb.OTHER;
import static io.ratiskv.client.Grant.Verb.READ;
import static io.ratiskv.client.Grant.Verb.SEND;
import static io.ratiskv.client.Grant.Verb.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.AccessControl;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.server.testing.EmbeddedMember;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link AccessControl#isGranted} on a real member. The client computes it, so the member's own test is an oracle. */
class OwnGrantsIT {
    /** In ascending order: the bounds of the grants below, and their neighbors. */
    private static final List<String> BOUNDS =
            List.of("a", "b", "c", "d", "e", "f", "k", "k\0", "k\0\0", "w", "x", "é");

    private static SecuredMember member;
    private static AccessControl access;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        member = new SecuredMember(directory);
        access = member.access();
    }

    @AfterAll
    static void asking_was_not_audited() throws Exception {
        try (SecuredMember stopping = member) {
            assertThat(stopping.auditedRefusals()).isEmpty();
        }
    }

    @Test
    void a_user_has_the_union_of_its_roles_whether_or_not_they_are_enforced() throws Exception {
        access.grant(
                "one",
                List.of(
                        Grant.of(READ, KeyRange.between("b", "c")),
                        Grant.of(READ, KeyRange.between("d", "f")),
                        Grant.of(READ, KeyRange.key("k")),
                        Grant.of(WRITE, KeyRange.all().below("b")),
                        Grant.of(WRITE, KeyRange.key("k"))));
        access.grant(
                "two",
                List.of(
                        Grant.of(READ, KeyRange.between("c", "e")),
                        Grant.of(READ, KeyRange.all().atOrAbove("x")),
                        Grant.of(WRITE, KeyRange.key("k\0")),
                        Grant.of(SEND, KeyRange.all()),
                        Grant.of(OBSERVE)));
        access.addUser("ann", List.of("one", "two"));
        try (KvClient ann = member.clientOf("ann").build()) {
            Grant ofBothRoles = Grant.of(READ, KeyRange.between("b", "f"));
            assertThat(ann.accessControl().isGranted(ofBothRoles)).contains(true);
            assertGranted(ann, wanted -> access.test("ann", wanted).allowed());

            access.permit();
            access.removeRoles("ann", List.of("two"));

            assertThat(ann.accessControl().isGranted(ofBothRoles)).contains(false);
            assertGranted(ann, wanted -> access.test("ann", wanted).allowed());
            assertThat(member.wouldBeDenied()).isEmpty();
        } finally {
            access.require(true);
        }
    }

    @Test
    void a_user_without_roles_may_ask_and_has_no_grant() throws Exception {
        access.addUser("bob", List.of());
        try (KvClient bob = member.clientOf("bob").build()) {
            assertGranted(bob, wanted -> false);
        }
    }

    @Test
    void an_administrator_and_a_member_have_every_grant() throws Exception {
        try (KvClient admin = member.clientOf("admin").build()) {
            assertGranted(admin, wanted -> true);
        }
        assertGranted(member.operator(), wanted -> true);
    }

    @Test
    void a_client_of_an_unsecured_cluster_has_every_grant_except_admin(@TempDir Path directory) throws Exception {
        try (EmbeddedMember unsecured = EmbeddedMember.startAlone(directory);
                KvClient db = SecuredMember.client(unsecured).build()) {
            assertGranted(db, wanted -> wanted.verb() != ADMIN);
        }
    }

    private static void assertGranted(KvClient db, Predicate<Grant> expected) {
        for (Grant wanted : questions()) {
            assertThat(db.accessControl().isGranted(wanted)).as("%s", wanted).contains(expected.test(wanted));
        }
    }

    private static List<Grant> questions() {
        List<Grant> questions = new ArrayList<>();
        for (Grant.Verb verb : EnumSet.complementOf(EnumSet.of(OTHER))) {
            questions.add(verb.isRanged() ? Grant.of(verb, KeyRange.all()) : Grant.of(verb));
        }
        for (Grant.Verb verb : List.of(READ, WRITE)) {
            for (int i = 0; i < BOUNDS.size(); i++) {
                String key = BOUNDS.get(i);
                questions.add(Grant.of(verb, KeyRange.key(key)));
                questions.add(Grant.of(verb, KeyRange.prefix(key)));
                questions.add(Grant.of(verb, KeyRange.all().atOrAbove(key)));
                questions.add(Grant.of(verb, KeyRange.all().below(key)));
                for (String end : BOUNDS.subList(i + 1, BOUNDS.size())) {
                    questions.add(Grant.of(verb, KeyRange.between(key, end)));
                }
            }
        }
        return questions;
    }
}
