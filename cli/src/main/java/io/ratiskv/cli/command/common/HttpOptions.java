package io.ratiskv.cli.command.common;

import io.ratiskv.cli.health.MemberView;
import io.ratiskv.cli.session.UsageException;
import java.util.List;
import picocli.CommandLine.Option;

/** The option for the addresses at which members serve metrics and probes. The default is the client port plus 200. */
public final class HttpOptions {
    /** Matches the default of a member's {@code http.listen}. */
    private static final int PORTS_AWAY = 200;

    @Option(
            names = "--http",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "HTTP addresses of the members (http.listen), ordered by member name. With certificates,"
                    + " kvctl adds 100 to each port. Default: the client addresses, with 200 added to each"
                    + " port.")
    private List<String> addresses = List.of();

    /** Returns the HTTP address of each member, in the same order. */
    public List<String> of(List<MemberView> views) {
        if (!addresses.isEmpty() && addresses.size() != views.size()) {
            throw new UsageException(
                    "--http has " + addresses.size() + " addresses, but there are " + views.size() + " members");
        }
        return addresses.isEmpty()
                ? views.stream().map(view -> beside(view.endpoint())).toList()
                : addresses;
    }

    public static String beside(String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        return endpoint.substring(0, colon + 1) + (Integer.parseInt(endpoint.substring(colon + 1)) + PORTS_AWAY);
    }
}
