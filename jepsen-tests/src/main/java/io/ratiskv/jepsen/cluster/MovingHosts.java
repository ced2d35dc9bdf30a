package io.ratiskv.jepsen.cluster;

import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Gives members stable host names and changing IP addresses, as a container orchestrator does. All members use the
 * same ports and there are few spare addresses, so a connection to a member's old address may reach another member.
 *
 * <p>In network namespaces, a member that goes offline disappears silently: its connections stay open and new ones
 * time out. On loopback addresses, the kernel closes and refuses them.
 *
 * <p>Not thread-safe.
 */
public final class MovingHosts implements AutoCloseable {
    private static final Duration DNS_DELAY = Duration.ofMillis(500);
    private static final int SPARE_ADDRESSES = 2;
    private static final int FIRST_ADDRESS = 150;

    private final NameService names;
    private final @Nullable Hosts hosts;
    private final List<Address> initial = new ArrayList<>();
    private final List<String> free = new ArrayList<>();

    /** @param hosts the members' network namespaces, or null to use loopback addresses */
    MovingHosts(Path directory, int members, @Nullable Hosts hosts) {
        if (NameService.ownFile().isEmpty()) {
            throw new IllegalStateException(
                    "this JVM cannot resolve the members' names; call NameService.installInThisJvm() at startup");
        }
        try {
            this.names = new NameService(Files.createDirectories(directory), DNS_DELAY);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.hosts = hosts;
        String network = hosts == null ? randomLoopbackNetwork() : hosts.network();
        List<Integer> ports = hosts == null ? FreePorts.free(2) : List.of(Hosts.CLIENT_PORT, Hosts.RAFT_PORT);
        for (int i = 0; i < members + SPARE_ADDRESSES; i++) {
            free.add(network + "." + (FIRST_ADDRESS + i));
        }
        for (int i = 0; i < members; i++) {
            String name = "n" + (i + 1) + ".jepsen.test";
            initial.add(new Address(free.remove(0), ports.get(0), ports.get(1), name, ports.get(0), name));
            connect(i, initial.get(i));
        }
    }

    /** Does not depend on the seed, because a concurrent run may have the same seed. */
    private static String randomLoopbackNetwork() {
        Random random = new Random();
        return "127." + (1 + random.nextInt(254)) + "." + random.nextInt(256);
    }

    List<Address> initialAddresses() {
        return List.copyOf(initial);
    }

    public NameService names() {
        return names;
    }

    /** Disconnects and kills the member, as if its machine had failed, and releases its address. */
    public void takeOffline(Member member) {
        if (hosts != null) {
            hosts.all().get(indexOf(member)).disconnect();
        }
        member.kill();
        names.unregister(member.address().raftHost(), member.address().host());
        free.add(member.address().host());
    }

    /** Starts a member that is offline at a different address, and returns that address. */
    public String startElsewhere(Member member, Random random) {
        List<String> others =
                free.stream().filter(ip -> !ip.equals(member.address().host())).toList();
        String chosen = others.get(random.nextInt(others.size()));
        free.remove(chosen);
        member.moveTo(chosen);
        connect(indexOf(member), member.address());
        member.start();
        return chosen;
    }

    private void connect(int index, Address address) {
        if (hosts != null) {
            hosts.all().get(index).connectAt(address.host());
        }
        names.register(address.raftHost(), address.host());
    }

    private int indexOf(Member member) {
        return initial.stream()
                .map(Address::raftHost)
                .toList()
                .indexOf(member.address().raftHost());
    }

    @Override
    public void close() {
        names.close();
    }
}
