package io.ratiskv.transactions.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Queues;
import io.ratiskv.server.testing.EmbeddedMember;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
final class TurnQueuesTest {
    @Test
    void the_receive_or_the_observe_permission_suffices_to_create_a_missing_queue_and_keep_an_existing_queue(
            @TempDir Path directory) throws Exception {
        try (EmbeddedMember store = EmbeddedMember.startAlone(directory);
                KvClient db = KvClient.builder().endpoints(store.endpoint()).build()) {
            db.queues().define(QueueSpec.of("saga.tuned.1").failuresMax(3));
            QueueSpec tuned = db.queues().find("saga.tuned.1").orElseThrow().spec();
            TurnQueues withoutObserve = new TurnQueues(denying(db, Set.of("find", "list", "status")));
            TurnQueues withoutReceive = new TurnQueues(denying(db, Set.of("peek")));

            withoutObserve.ensure("saga.a.1");
            withoutObserve.ensure("saga.tuned.1");
            withoutReceive.ensure("saga.b.1");
            withoutReceive.ensure("saga.tuned.1");

            assertThat(db.queues().find("saga.a.1")).isPresent();
            assertThat(db.queues().find("saga.b.1")).isPresent();
            assertThat(db.queues().find("saga.tuned.1").orElseThrow().spec()).isEqualTo(tuned);
        }
    }

    /** A client that has queues only, and is denied these of their methods. */
    private static KvClient denying(KvClient db, Set<String> denied) {
        Queues queues = proxy(Queues.class, (self, method, arguments) -> {
            if (denied.contains(method.getName())) {
                throw new PermissionDeniedException(method.getName(), null);
            }
            try {
                return method.invoke(db.queues(), arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
        return proxy(KvClient.class, (self, method, arguments) -> queues);
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
