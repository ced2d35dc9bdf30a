package io.ratiskv.gateway.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Member;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClientUrlsTest {
    @Test
    void gateways_on_one_machine_have_ports_as_far_apart_as_their_members() {
        assertThat(urls(2380, Map.of(), "127.0.0.1:7101", "127.0.0.1:7102"))
                .containsExactly("https://127.0.0.1:2379", "https://127.0.0.1:2380");
    }

    @Test
    void gateways_on_several_machines_have_the_same_port() {
        assertThat(urls(2379, Map.of(), "[fd00::1]:7100", "b.example:7100"))
                .containsExactly("https://[fd00::1]:2379", "https://b.example:2379");
    }

    @Test
    void a_configured_url_takes_precedence_and_an_unknown_address_gives_none() {
        assertThat(urls(2379, Map.of("n2", URI.create("http://front.example")), "", "b.example:7100"))
                .containsExactly("http://front.example");
    }

    /** Returns the URLs that the gateway of the second member lists. */
    private static List<String> urls(int port, Map<String, URI> advertised, String first, String second) {
        List<Member> members = List.of(new Member("n1", "", first), new Member("n2", "", second));
        ClientUrls urls = new ClientUrls("https", port, advertised);
        return members.stream()
                .flatMap(member -> urls.of(member, members, "n2").stream())
                .toList();
    }
}
