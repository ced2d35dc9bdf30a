package io.ratiskv.cli.console.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.cli.FakeMembers;
import io.ratiskv.client.PermissionDeniedException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MemberWatchTest {
    private static final List<String> ENDPOINTS = List.of("127.0.0.1:7101", "127.0.0.1:7102");

    private final Elections elections = new Elections();

    @Test
    void whoever_may_not_ask_is_not_told_that_the_cluster_is_down() {
        MemberWatch denied =
                new MemberWatch(new FakeMembers("n1", FakeMembers.DENIED, "no answer"), ENDPOINTS, elections);
        MemberWatch down = new MemberWatch(new FakeMembers("n1", "no answer", "no answer"), ENDPOINTS, elections);

        assertThatThrownBy(denied::poll).isInstanceOf(PermissionDeniedException.class);
        assertThat(down.poll().members()).hasSize(2);
    }

    @Test
    void whoever_looks_later_sees_the_elections_that_others_have_seen() {
        elections.leads("n1", 3);
        elections.leads("n2", 5);
        elections.leads("n1", 3);
        elections.leads("n2", 6);

        assertThat(new MemberWatch(new FakeMembers("", "no answer"), ENDPOINTS, elections)
                        .poll()
                        .elections())
                .extracting(election -> election.before() + " " + election.leader() + " " + election.term())
                .containsExactly("n1 n2 5");
    }
}
