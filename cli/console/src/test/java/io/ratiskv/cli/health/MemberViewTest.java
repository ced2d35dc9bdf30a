package io.ratiskv.cli.health;

import static io.ratiskv.client.MemberRole.FOLLOWER;
import static io.ratiskv.client.MemberRole.LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class MemberViewTest {
    private static final String OTHER = "127.0.0.1:7100";
    private static final List<String> ENDPOINTS = List.of(OTHER, "127.0.0.1:7101");

    @Test
    void a_replacement_that_has_not_been_admitted_does_not_get_the_name_of_the_member() {
        for (Object state : List.of(FOLLOWER, FakeMembers.REFUSED)) {
            FakeMembers members = new FakeMembers("n1", LEADER, FOLLOWER, state).withNamesake("n3", OTHER);

            assertThat(MemberView.ask(members, ENDPOINTS))
                    .extracting(MemberView::id)
                    .containsExactly("n1", "n2", "n3", "n3@" + OTHER);
        }
    }

    @Test
    void an_empty_member_that_responds_at_two_addresses_is_listed_once_under_its_name() {
        FakeMembers members = new FakeMembers("n1", LEADER, FOLLOWER, FOLLOWER)
                .withNamesake("n3", OTHER)
                .withNamesake("n3", "127.0.0.1:7103");

        assertThat(MemberView.ask(members, ENDPOINTS))
                .extracting(MemberView::id)
                .containsExactly("n1", "n2", "n3");
    }
}
