package io.ratiskv.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.ChannelPipeline;
import io.ratiskv.protocol.console.AddressRange;
import io.ratiskv.protocol.console.MemberConsole;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.membership.Group;
import io.ratiskv.server.membership.GroupMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class WebConsoleTest {
    private static final String FIRST = "--cluster.peers=n1=h1:7200/h1:7100,n2=h2:7200/h2:7100";

    @Test
    void the_console_of_an_added_member_connects_to_a_host_name_from_its_certificate() {
        assertThat(endpoints("n4", "--cluster.bootstrap=false")).containsExactly("localhost:7100");
        assertThat(endpoints("n4", "--cluster.bootstrap=false", FIRST)).containsExactly("localhost:7100");
    }

    @Test
    void the_console_of_an_initial_member_connects_to_the_configured_member_addresses() {
        assertThat(endpoints("n1", FIRST)).containsExactly("h1:7100", "h2:7100");
    }

    @Test
    void the_allowed_hosts_of_the_console_follow_the_current_cluster_configuration() {
        AtomicReference<MemberConsole.Member> served = new AtomicReference<>();
        WebConsole console = new WebConsole(config("n4", "--cluster.bootstrap=false"), Optional.of(member -> {
            served.set(member);
            return new Unused();
        }));
        assertThat(served.get().hosts().get()).containsExactlyInAnyOrder("0.0.0.0", "localhost");

        GroupMember added = new GroupMember(new MemberId("n4", "x"), "r4.example.org:7200", "h4.example.org:7100");
        GroupMember joining = new GroupMember(new MemberId("n5", "x"), "", "");
        console.isOf(() -> new Group.Configuration(List.of(added, joining), false));
        assertThat(served.get().hosts().get())
                .containsExactlyInAnyOrder("0.0.0.0", "localhost", "r4.example.org", "h4.example.org");
    }

    @Test
    void the_console_trusts_the_configured_proxies_and_by_default_none() {
        assertThat(proxies(FIRST)).isEmpty();
        assertThat(proxies(FIRST, "--http.trusted-proxies=10.0.0.7, fd00::/8")).hasToString("[10.0.0.7, fd00::/8]");
        assertThatThrownBy(() -> proxies(FIRST, "--http.trusted-proxies=proxy.example.org"))
                .hasMessageContainingAll("http.trusted-proxies", "neither an IP address nor a range");
    }

    private static List<AddressRange> proxies(String... flags) {
        return WebConsole.member(config("n1", flags), Set::of, address -> "").trustedProxies();
    }

    private static final class Unused implements MemberConsole.Running {
        @Override
        public void serve(ChannelPipeline connection, MemberConsole.Browser browser) {}

        @Override
        public void allowPlaintext(boolean isAllowed) {}

        @Override
        public void close() {}
    }

    private static List<String> endpoints(String member, String... more) {
        return WebConsole.member(config(member, more), Set::of, address -> "").endpoints();
    }

    private static ServerConfig config(String member, String... more) {
        List<String> flags = new ArrayList<>(List.of(more));
        flags.addAll(List.of(
                "--member.id=" + member,
                "--cluster.id=c",
                "--client.listen=0.0.0.0:7100",
                "--raft.listen=0.0.0.0:7200",
                "--member.data-directory=unused"));
        return ServerConfig.parse(flags.toArray(String[]::new), Map.of());
    }
}
