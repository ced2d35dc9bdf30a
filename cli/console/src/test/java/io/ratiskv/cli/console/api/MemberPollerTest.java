package io.ratiskv.cli.console.api;

import static io.ratiskv.client.memory.MemoryKv.only;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.cli.health.FakeMembers;
import io.ratiskv.client.AsyncAdmin;
import io.ratiskv.client.AsyncKvClient;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.MemberRole;
import io.ratiskv.client.PermissionDeniedException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class MemberPollerTest {
    private static final List<String> ENDPOINTS = List.of("127.0.0.1:7101", "127.0.0.1:7102");

    private final Elections elections = new Elections();

    @Test
    void permission_denied_is_propagated_and_not_reported_as_an_unavailable_cluster() {
        MemberPoller denied =
                new MemberPoller(new FakeMembers("n1", FakeMembers.DENIED, "no answer"), ENDPOINTS, elections);
        MemberPoller down = new MemberPoller(new FakeMembers("n1", "no answer", "no answer"), ENDPOINTS, elections);

        assertThatThrownBy(denied::poll).isInstanceOf(PermissionDeniedException.class);
        assertThat(down.poll().members()).hasSize(2);
    }

    @Test
    @Tag("extended")
    void a_slow_first_response_is_not_reported_as_an_outage() {
        AsyncAdmin member = new FakeMembers("n1", MemberRole.LEADER).async().admin();
        AtomicBoolean isConnected = new AtomicBoolean();
        InvocationHandler slow = (_, method, arguments) -> method.getName().equals("status")
                ? isConnected.getAndSet(true) ? member.status((String) arguments[0]) : new CompletableFuture<>()
                : CompletableFuture.failedFuture(new PermissionDeniedException("no figures", null));
        Object admin = Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {AsyncAdmin.class}, slow);
        KvClient db = only(KvClient.class, "async", _ -> only(AsyncKvClient.class, "admin", _ -> admin));

        assertThat(new MemberPoller(db, ENDPOINTS.subList(0, 1), elections)
                        .poll()
                        .leader())
                .isPresent();
    }

    @Test
    void a_new_watch_sees_the_leader_changes_that_earlier_watches_recorded() {
        elections.leads("n1", 3);
        elections.leads("n2", 5);
        elections.leads("n1", 3);
        elections.leads("n2", 6);

        assertThat(new MemberPoller(new FakeMembers("", "no answer"), ENDPOINTS, elections)
                        .poll()
                        .elections())
                .extracting(election -> election.before() + " " + election.leader() + " " + election.term())
                .containsExactly("n1 n2 5");
    }
}
