package io.ratiskv.sync.internal.capture;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.AccessControl;
import io.ratiskv.client.AccessStatus;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.RangeResult;
import io.ratiskv.sync.internal.capture.SourceLookup.Writer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Which keys of other jobs a job reads, in an empty store. */
class SourceLookupTest {
    private final List<String> reads = new ArrayList<>();

    @Test
    void a_user_without_the_grant_sends_no_read_once_roles_are_enforced() {
        KvClient db = client(true, grant -> Optional.of(false));

        assertThat(new SourceLookup(db, "tables/orders/").find().writer()).isEqualTo(Writer.UNKNOWN);
        assertThat(new SourceLookup(db, "orders/").find().writer()).isEqualTo(Writer.UNKNOWN);
        assertThat(SourceLookup.prefixesBelow(db, "orders/")).isEmpty();
        assertThat(reads).isEmpty();
    }

    @Test
    void a_user_who_may_read_only_the_likely_schema_reads_it_and_does_not_search() {
        Grant schema = Grant.of(Grant.Verb.READ, KeyRange.key("sync/orders/schema"));

        new SourceLookup(client(true, grant -> Optional.of(grant.equals(schema))), "tables/orders/").find();

        assertThat(reads).containsExactly("get");
    }

    @Test
    void the_source_is_searched_until_roles_are_enforced_and_if_the_grants_are_unknown() {
        for (KvClient db :
                List.of(client(false, grant -> Optional.of(false)), client(true, grant -> Optional.empty()))) {
            assertThat(new SourceLookup(db, "tables/orders/").find().writer()).isEqualTo(Writer.NO_CAPTURE);
        }
    }

    private KvClient client(boolean enforced, Function<Grant, Optional<Boolean>> isGranted) {
        AccessControl access = fake(
                AccessControl.class,
                (self, method, args) -> method.getName().equals("isGranted")
                        ? isGranted.apply((Grant) args[0])
                        : new AccessStatus(enforced, 1, 1, 1, 0, "sync", false, List.of()));
        return fake(KvClient.class, (self, method, args) -> {
            if (method.getName().equals("accessControl")) {
                return access;
            }
            reads.add(method.getName());
            return method.getName().equals("get")
                    ? Optional.empty()
                    : new RangeResult(1, List.of(), false, Optional.empty(), OptionalLong.empty(), Duration.ZERO);
        });
    }

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
