package io.ratiskv.gateway;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HostHeaderTest {
    private static final List<String> NAMES = List.of("localhost", "10.0.0.1", "KV-0", "page.example");

    @Test
    void a_gateway_on_loopback_rejects_unknown_host_names() throws IOException {
        assertThat(served("127.0.0.1", Map.of())).containsExactly("localhost", "10.0.0.1");
    }

    @Test
    void a_gateway_on_all_addresses_accepts_every_host_name_unless_hosts_are_configured() throws IOException {
        assertThat(served("0.0.0.0", Map.of())).isEqualTo(NAMES);
        assertThat(served("0.0.0.0", Map.of("RATISKV_GATEWAY_HOSTS", "Kv-0, other")))
                .containsExactly("localhost", "10.0.0.1", "KV-0");
    }

    @Test
    void names_with_ports_or_wildcards_are_rejected() {
        assertThat(List.of("kv-0:2379", "*", "a,,b"))
                .allSatisfy(hosts -> assertThatThrownBy(() -> served("0.0.0.0", Map.of("RATISKV_GATEWAY_HOSTS", hosts)))
                        .hasMessageContaining("needs host names"));
    }

    /** Returns the names under which a new gateway responds. Its member accepts connections and is silent. */
    private static List<String> served(String listen, Map<String, String> environment) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket member = new ServerSocket(0, 50, loopback)) {
            int port = FreePorts.free();
            List<String> arguments = List.of(
                    "--gateway.member=127.0.0.1:" + member.getLocalPort(), "--gateway.listen=" + listen + ":" + port);
            Gateway gateway = Gateway.start(GatewaySettings.read(arguments, environment, Long.MAX_VALUE));
            try (gateway) {
                List<String> served = new ArrayList<>();
                for (String name : NAMES) {
                    if (get(loopback, port, name).startsWith("HTTP/1.1 200")) {
                        served.add(name);
                    }
                }
                return served;
            }
        }
    }

    private static String get(InetAddress address, int port, String name) throws IOException {
        try (Socket socket = new Socket(address, port)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            String request = "GET /livez HTTP/1.1\r\nHost: " + name + ":" + port + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
