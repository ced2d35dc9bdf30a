package io.ratiskv.cli.command.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.cli.health.MemberPages;
import io.ratiskv.cli.health.MemberView;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.ErrorDetail;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class HttpOptionsTest {
    private static String url(String address) {
        MemberPages pages = new MemberPages(Duration.ofSeconds(1));
        MemberView member = new MemberView("n1:7101", "n1", Optional.empty(), "", false, false, ErrorDetail.NONE);
        HttpOptions options = CommandLine.populateCommand(new HttpOptions(), "--http", address);
        return pages.url(options.of(List.of(member), pages).get(0), "/metrics");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1:7301", "n1", "[::1]", "[::1]:7301", "proxy/n1", "proxy:8080/members/n1"})
    void without_certificates_the_port_is_optional_and_a_path_can_follow(String address) {
        assertThat(url(address)).isEqualTo("http://" + address + "/metrics");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1:99999", "n1:port", "n 1", "http://n1:7301", "https://n1", "https://n1:7401/metrics"})
    void a_malformed_address_is_a_usage_error(String address) {
        assertThatThrownBy(() -> url(address)).isInstanceOf(UsageException.class);
    }
}
