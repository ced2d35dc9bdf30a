package io.ratiskv.client.internal.connection.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ratiskv.client.internal.connection.routing.Members;
import io.ratiskv.client.internal.connection.threads.ClientThreads;
import io.ratiskv.client.internal.connection.threads.NioThread;
import io.ratiskv.protocol.Hello;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DialerTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_host_name_lookup_that_finishes_after_close_throws_no_exception(boolean found) {
        NioThread network = new NioThread("test");
        ClientThreads threads = new ClientThreads("test", network);
        List<Runnable> lookUps = new ArrayList<>();
        Dialer.HostNames names = host -> {
            if (found) {
                return new InetAddress[] {InetAddress.getLoopbackAddress()};
            }
            throw new UnknownHostException(host);
        };
        Dialer dialer =
                new Dialer(network, lookUps::add, names, Hello.getDefaultInstance(), Duration.ofMinutes(1), null);
        Endpoint member = Endpoint.parse("one.example:7101");
        new Members(List.of(member), null, List::of, dialer, Duration.ofMinutes(1)).connection(member);
        threads.close();
        threads.loop().terminationFuture().syncUninterruptibly();

        assertThat(lookUps).hasSize(1);
        assertThatCode(lookUps.get(0)::run).doesNotThrowAnyException();
    }
}
