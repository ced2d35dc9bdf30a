package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** No call selects more keys than it says. */
class NarrowRangeTest {
    private final FakeMember member = FakeMember.start(new FakeStore());
    private final KvClient db = untimed(member).build();

    @AfterEach
    void close() {
        db.close();
        member.close();
    }

    @Test
    void an_empty_prefix_can_be_read_but_not_deleted_granted_or_protected() {
        db.put("tenants/7/a", "1");
        KeyRange unset = KeyRange.prefix("");
        TypedKv<String, String> tenants = db.view(Codec.TEXT, Codec.TEXT).withPrefix("tenants/");
        List<ThrowingCallable> calls = List.of(
                () -> db.delete(Delete.prefix("")),
                () -> db.deleteRange(unset),
                () -> db.deleteRange(unset.below("z")),
                () -> db.deleteRange(unset.atOrAbove("a")),
                () -> db.transactWithoutResult(tx -> tx.deleteRange(unset)),
                () -> db.transactWithoutResult(tx -> tenants.in(tx).deleteRange(unset)),
                () -> db.transactWithoutResult(
                        tx -> tenants.withPrefix("").in(tx).deleteRange(KeyRange.all())),
                () -> Grant.of(Grant.Verb.READ, unset),
                () -> db.admin().protect(unset));

        calls.forEach(call -> assertThatThrownBy(call)
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("prefix is empty"));

        assertThat(db.range(Range.of(unset)).entries()).hasSize(1);
        assertThat(tenants.withPrefix("").get("7/a")).contains("1");
        assertThat(db.deleteRange(KeyRange.all()).deleted()).isEqualTo(1);
    }

    @Test
    void a_limit_of_zero_is_refused() {
        assertThatThrownBy(() -> Range.all().limit(0))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("omit");
    }

    /** Java lets {@code prefix(p).between(a, b)} call the static method of a class, which would ignore the prefix. */
    @Test
    void the_factories_of_requests_cannot_be_called_on_an_instance() {
        assertThat(List.of(KeyRange.class, Range.class, Delete.class, Txn.class, Watch.class))
                .allMatch(Class::isInterface);
    }
}
