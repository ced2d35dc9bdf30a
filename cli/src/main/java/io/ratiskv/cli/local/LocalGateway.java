package io.ratiskv.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** Manages the process of the gateway beside one local member. Its files are in the member's directory. */
public final class LocalGateway extends LocalProcess {
    private final ClusterLayout.Place member;
    private final Path portFile;

    LocalGateway(ClusterLayout.Place member, Path directory) {
        super("the gateway of " + member.id(), directory.resolve("gateway.log"), directory.resolve("gateway.pid"));
        this.member = member;
        this.portFile = directory.resolve("gateway.port");
    }

    public ClusterLayout.Place member() {
        return member;
    }

    /** Records the port, because kvctl may be interrupted before it saves its options. */
    void start(List<String> command, int port) {
        start(command);
        try {
            Files.writeString(portFile, Integer.toString(port));
        } catch (IOException e) {
            throw LocalClusterException.unwritable(portFile, e);
        }
    }

    boolean runsOn(int port) {
        try {
            return process().isPresent() && Files.readString(portFile).equals(Integer.toString(port));
        } catch (NoSuchFileException notRecorded) {
            return false;
        } catch (IOException e) {
            throw new LocalClusterException("cannot read " + portFile + ": " + e.getMessage(), e);
        }
    }

    @Override
    boolean wouldReject(String variable) {
        return variable.equals(GatewayJvm.OPTIONS_VARIABLE);
    }
}
