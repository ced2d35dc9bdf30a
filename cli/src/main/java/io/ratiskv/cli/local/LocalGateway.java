package io.ratiskv.cli.local;

import java.nio.file.Path;

/** Manages the process of the gateway beside one local member. Its files are in the member's directory. */
public final class LocalGateway extends LocalProcess {
    private final ClusterLayout.Place member;

    LocalGateway(ClusterLayout.Place member, Path directory) {
        super("the gateway of " + member.id(), directory.resolve("gateway.log"), directory.resolve("gateway.pid"));
        this.member = member;
    }

    public ClusterLayout.Place member() {
        return member;
    }

    @Override
    boolean wouldReject(String variable) {
        return variable.equals(GatewayJvm.OPTIONS_VARIABLE);
    }
}
