package io.ratiskv.cli.command.common;

import io.ratiskv.cli.health.MemberPages;
import io.ratiskv.cli.health.MemberView;
import io.ratiskv.cli.session.UsageException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The option for the addresses at which members serve metrics and probes. The default is the client port plus 200. */
public final class HttpOptions {
    /** Matches the default of a member's {@code http.listen}. */
    private static final int PORTS_AWAY = 200;

    private static final int PORT_MAX = 65_535;
    private static final Pattern ADDRESS =
            Pattern.compile("(?<tls>https://)?([\\w.-]+|\\[[\\w:.%]+])(:(?<port>[0-9]{1,5}))?(?<path>(/[\\w.~-]*)+)?");

    @Option(
            names = "--http",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "Read the metrics from these HTTP addresses of the members (http.listen), ordered by member"
                    + " name. With certificates, kvctl adds 100 to each port; https://HOST:PORT (http.tls-listen) is"
                    + " used as given. Default: from each client port, or if that fails, from that port plus 200."
                    + " HTTP is not used with a password or token.")
    private List<String> addresses = List.of();

    boolean isGiven() {
        return !addresses.isEmpty();
    }

    /** Returns the HTTP address of each member, in the same order. */
    public List<String> of(List<MemberView> views, MemberPages pages) {
        addresses.forEach(address -> check(address, pages.isSecure()));
        if (!addresses.isEmpty() && addresses.size() != views.size()) {
            throw new UsageException(
                    "--http has " + addresses.size() + " addresses, but there are " + views.size() + " members");
        }
        return addresses.isEmpty()
                ? views.stream().map(view -> beside(view.endpoint())).toList()
                : addresses;
    }

    /** Without TLS, the address can be that of a proxy: the port defaults to 80, and a path can follow. */
    private static void check(String address, boolean isSecure) {
        Matcher parts = ADDRESS.matcher(address);
        boolean isValid = parts.matches()
                && (parts.group("port") == null || Integer.parseInt(parts.group("port")) <= PORT_MAX)
                && ((!isSecure && parts.group("tls") == null)
                        || (parts.group("port") != null && parts.group("path") == null));
        if (!isValid) {
            throw new UsageException(
                    "--http needs HOST:PORT, or https://HOST:PORT for a member's http.tls-listen, but got '" + address
                            + "'");
        }
    }

    public static String beside(String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        return endpoint.substring(0, colon + 1) + (Integer.parseInt(endpoint.substring(colon + 1)) + PORTS_AWAY);
    }
}
