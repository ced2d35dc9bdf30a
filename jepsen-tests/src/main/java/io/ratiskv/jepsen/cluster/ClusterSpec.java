package io.ratiskv.jepsen.cluster;

import io.ratiskv.jepsen.fault.NativeCode;
import io.ratiskv.testing.Timeouts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Configures a {@link LocalCluster}. Every method modifies this object and returns it.
 *
 * <p>Not thread-safe.
 */
public final class ClusterSpec {
    /**
     * The directory of all runs and their shared files. It is absolute because processes in other directories use it.
     */
    static final Path RUNS =
            Path.of(System.getProperty("jepsen.runs", "target/jepsen-runs")).toAbsolutePath();

    final String name;
    int members = 3;
    int founders;
    boolean proxied;
    boolean hosts;
    boolean hostNames;
    boolean internalNames;
    boolean secured;
    String host = "";
    int firstPort;
    boolean clockFaults;
    boolean diskFaults;
    boolean powerCuts = true;
    long seed;
    String mainClass = ServerCommand.SERVER_MAIN;
    ShippedPrograms programs = ShippedPrograms.WITH_TEST_CLASSES;
    Path root = RUNS;
    ProcessEnvironment environment = ProcessEnvironment.HERE;
    final List<String> jvmFlags = new ArrayList<>(List.of(
            // A member does not start if its heap is too small for its limits. The defaults need about 400 MiB.
            "-Xmx448m",
            "-XX:+UseSerialGC",
            // In short-lived processes, the optimizing compiler would only compete with the members for CPU.
            "-XX:TieredStopAtLevel=1",
            // Compiled code would trigger a full collection, which stops a member with little CPU time for seconds. G1,
            // which installed members use, does that work concurrently.
            "-XX:SweeperThreshold=90",
            "-Xshare:auto",
            "-XX:-UsePerfData"));
    final Map<String, String> settings = new LinkedHashMap<>();
    final Map<String, Map<String, String>> memberSettings = new TreeMap<>();
    final Map<String, Path> dataDirectories = new TreeMap<>();

    @Nullable
    String clusterId;

    @Nullable
    LocalCluster before;

    @Nullable
    Path backup;

    /** Where runs are kept unless another place is given. */
    public static Path runs() {
        return RUNS;
    }

    private ClusterSpec(String name) {
        this.name = name;
    }

    /** Sets a cluster ID that differs from the run's name. */
    public ClusterSpec clusterId(String id) {
        clusterId = id;
        return this;
    }

    /** Reuses the addresses of another cluster, which must be down by then. Additional members get new addresses. */
    public ClusterSpec inPlaceOf(LocalCluster other) {
        before = other;
        return this;
    }

    /** Starts every member from a backup. The cluster ID may be that of the backup. */
    public ClusterSpec restoredFrom(Path file) {
        backup = file;
        return this;
    }

    /** Flags of the members' JVMs, and what {@code -Djepsen.jvm="…"} adds for one run (more logging, for instance). */
    List<String> jvmFlags() {
        List<String> flags = new ArrayList<>(jvmFlags);
        String more = System.getProperty("jepsen.jvm", "");
        if (!more.isBlank()) {
            flags.addAll(List.of(more.strip().split("\\s+")));
        }
        return flags;
    }

    /**
     * Three members, no proxies, the product's own main class.
     *
     * @param name of the run's directory below {@code target/jepsen-runs}; an older run of that name is deleted at the
     *     start
     */
    public static ClusterSpec named(String name) {
        return new ClusterSpec(name);
    }

    /** Keeps a busy machine from causing elections. A killed leader is still replaced at once. */
    public ClusterSpec longElectionTimeouts() {
        settings.putAll(Timeouts.LONG_ELECTION_TIMEOUTS);
        return this;
    }

    /** Number of members. */
    public ClusterSpec members(int count) {
        members = count;
        return this;
    }

    /**
     * Uses fixed addresses instead of free ones, because data directories record the members' addresses.
     *
     * @param address a numeric loopback address, preferably an otherwise unused one ({@code 127.x.y.z})
     * @param port the first of two ports per member
     */
    public ClusterSpec at(String address, int port) {
        host = address;
        firstPort = port;
        return this;
    }

    /** Lets only this many members form the cluster; the others wait to be added. */
    public ClusterSpec founders(int count) {
        founders = count;
        return this;
    }

    /** Puts a {@link io.ratiskv.jepsen.proxy.FrameProxy} in front of each member's client port. */
    public ClusterSpec proxied(long proxySeed) {
        proxied = true;
        seed = proxySeed;
        return this;
    }

    /**
     * Enables every fault that this machine supports: network namespaces, clock faults, disk faults and proxies.
     * {@link io.ratiskv.jepsen.nemesis.Nemeses#unavailable} reports those that it does not.
     */
    public ClusterSpec everyFault(long proxySeed) {
        hosts = Hosts.unavailable().isEmpty();
        clockFaults = NativeCode.unavailable().isEmpty();
        diskFaults = clockFaults;
        return proxied(proxySeed);
    }

    /**
     * Like {@link #everyFault}, but on loopback, where the network between members cannot fail. Clock and disk faults
     * are optional, because their preloaded libraries slow down every write and clock read.
     */
    public ClusterSpec everyFaultOnLoopback(long proxySeed, boolean clocks, boolean disks) {
        boolean compiled = NativeCode.unavailable().isEmpty();
        clockFaults = clocks && compiled;
        diskFaults = disks && compiled;
        return proxied(proxySeed);
    }

    /** Enables clock faults. See {@link NativeCode#unavailable}. */
    public ClusterSpec clockFaults() {
        clockFaults = true;
        return this;
    }

    /** Enables disk faults, including the loss of unsynced writes. See {@link NativeCode#unavailable}. */
    public ClusterSpec diskFaults() {
        diskFaults = true;
        return this;
    }

    /** Enables the disk faults that do not slow down a healthy disk, for measurements. */
    public ClusterSpec diskFaultsWithoutPowerCuts() {
        powerCuts = false;
        return diskFaults();
    }

    /** Runs each member in its own network namespace. See {@link Hosts#unavailable}. */
    public ClusterSpec hosts() {
        hosts = true;
        return this;
    }

    /**
     * Addresses the members by host name, so that their IP addresses can change; see {@link MovingHosts}. Removes the
     * proxies, which forward to fixed addresses.
     */
    public ClusterSpec hostNames() {
        hostNames = true;
        proxied = false;
        return this;
    }

    /** Makes members on loopback advertise host names to clients that only the members can resolve. */
    public ClusterSpec internalNames() {
        internalNames = true;
        return this;
    }

    /** Makes the members require certificates. This process and its children can then use only this cluster. */
    public ClusterSpec secured() {
        secured = true;
        return this;
    }

    /** A setting of every member, as in {@code --key=value}. */
    public ClusterSpec setting(String key, String value) {
        settings.put(key, value);
        return this;
    }

    /** Adds a setting of one member, which overrides that of the cluster. */
    public ClusterSpec setting(String member, String key, String value) {
        memberSettings.computeIfAbsent(member, m -> new TreeMap<>()).put(key, value);
        return this;
    }

    /** Uses the production JVM options with this heap size, for measurements. */
    public ClusterSpec productionJvm(String heap) {
        return productionJvm(ShippedPrograms.WITH_TEST_CLASSES, heap);
    }

    /** Runs the members of this build or of a release as they are shipped, with this heap size. */
    public ClusterSpec productionJvm(ShippedPrograms shipped, String heap) {
        programs = shipped;
        jvmFlags.clear();
        jvmFlags.addAll(shipped.memberFlags(heap));
        return this;
    }

    /** Gives each member its own share of the processors, instead of one for all members and this JVM. */
    public ClusterSpec ownSessions() {
        environment = ProcessEnvironment.inOwnSession();
        return this;
    }

    /** One more flag or system property of the members' JVMs; later ones win. */
    public ClusterSpec jvm(String flag) {
        jvmFlags.add(flag);
        return this;
    }

    /** Another main class. */
    public ClusterSpec mainClass(String className) {
        mainClass = className;
        return this;
    }

    /** Runs the test variant of the server with this mechanism disabled. */
    public ClusterSpec sabotage(String mechanism) {
        return mainClass(ServerCommand.SABOTAGED_MAIN).jvm("-Dratiskv.sabotage=" + mechanism);
    }

    /** Keeps one member's data elsewhere, for instance on a small disk. */
    public ClusterSpec dataDirectory(String member, Path directory) {
        dataDirectories.put(member, directory);
        return this;
    }

    /** Where runs are kept. */
    public ClusterSpec root(Path directory) {
        root = directory;
        return this;
    }
}
