package io.ratiskv.cli.local;

import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Starts, stops and kills the processes of a local cluster. Not thread-safe. */
public final class ClusterProcesses {
    /** A killed process exits immediately unless it is waiting for a disk. */
    private static final Duration KILL_TIME = Duration.ofSeconds(10);

    private final ClusterDirectory directory;
    private final ClusterLayout layout;
    private final List<LocalMember> members;
    private final List<LocalGateway> gateways;

    public ClusterProcesses(ClusterDirectory directory, ClusterLayout layout) {
        this.directory = directory;
        this.layout = layout;
        this.members = layout.places().stream()
                .map(place -> new LocalMember(place, directory.member(place.id())))
                .toList();
        this.gateways = layout.places().stream()
                .map(place -> new LocalGateway(place, directory.member(place.id())))
                .toList();
    }

    public ClusterLayout layout() {
        return layout;
    }

    public ClusterDirectory directory() {
        return directory;
    }

    public List<LocalMember> members() {
        return members;
    }

    /** The gateway of each member, whether or not the cluster uses gateways. */
    public List<LocalGateway> gateways() {
        return gateways;
    }

    /**
     * The member of that name.
     *
     * @throws LocalClusterException if there is none
     */
    public LocalMember member(String id) {
        return members.stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new LocalClusterException("there is no member '" + id + "' in " + directory.path()
                        + "; its members are "
                        + String.join(
                                ", ", members.stream().map(LocalMember::id).toList())));
    }

    public List<LocalMember> notRunning() {
        return members.stream().filter(member -> member.process().isEmpty()).toList();
    }

    /** Returns a warning if calls to this cluster's endpoints may reach another cluster. */
    public Optional<String> endpointWarning() {
        try {
            if (notRunning().size() < members.size()) {
                return Optional.empty();
            }
        } catch (LocalClusterException unreadable) {
            return Optional.ofNullable(unreadable.getMessage());
        }
        return layout.places().stream()
                .filter(place -> !PortCheck.isFree(place.clientPort()))
                .findFirst()
                .map(place -> "the cluster in " + directory.path() + " is not running, so this command goes to another"
                        + " process at " + place.endpoint() + "; if that is intended, name it with --endpoints");
    }

    /**
     * Starts the members that are not running. All their ports are checked first, so that a port conflict starts none
     * of them.
     *
     * @param archive the class archive for the command's class path
     * @return the members that were started
     */
    public List<LocalMember> startAll(ServerJvm command, SharedClasses archive) {
        try (ClusterLock lock = ClusterLock.acquire(directory.path())) {
            List<LocalMember> stopped = notRunning();
            stopped.forEach(member -> PortCheck.requireFree(member.place(), layout.isSecured()));
            boolean make = archive.isMissing();
            for (LocalMember member : stopped) {
                List<String> flags = new ArrayList<>();
                flags.add("-Dratiskv.native-code=" + directory.nativeCode());
                // Only one member needs to create the archive.
                flags.addAll(make ? archive.flagsToMake(command::javaStartsWith) : archive.flagsToUse());
                make = false;
                member.start(command.line(directory, layout, member, flags));
            }
            return stopped;
        }
    }

    /**
     * Sends SIGTERM to the running members, and kills those that have not exited after {@code grace}.
     *
     * @return the members that were running, and whether each exited without being killed
     */
    public Map<LocalMember, Boolean> stopAll(Duration grace) {
        return stop(members, grace);
    }

    /** Stops the members that {@link #startAll} has started. */
    public void stopStarted(Duration grace) {
        stop(members.stream().filter(LocalMember::isStartedHere).toList(), grace);
    }

    /** Stops the gateways that this run of kvctl has started. */
    public void stopStartedGateways(Duration grace) {
        stop(gateways.stream().filter(LocalGateway::isStartedHere).toList(), grace);
    }

    /** As {@link #stopAll}, for some of the members or gateways. */
    public <P extends LocalProcess> Map<P, Boolean> stop(List<P> some, Duration grace) {
        if (!Files.isDirectory(directory.path())) {
            return Map.of();
        }
        try (ClusterLock lock = ClusterLock.acquire(directory.path())) {
            Map<P, ProcessHandle> running = new LinkedHashMap<>();
            some.forEach(local -> local.process().ifPresent(process -> running.put(local, process)));
            running.values().forEach(ProcessHandle::destroy);
            Map<P, Boolean> ended = new LinkedHashMap<>();
            long deadline = System.nanoTime() + grace.toNanos();
            running.forEach((local, process) -> {
                boolean byItself =
                        Processes.awaitExit(process, Duration.ofNanos(Math.max(0, deadline - System.nanoTime())));
                if (!byItself) {
                    killAndAwait(local, process);
                }
                local.forgetProcess();
                ended.put(local, byItself);
            });
            return ended;
        }
    }

    /**
     * Kills a member or gateway with SIGKILL to simulate a crash.
     *
     * @return its process ID
     * @throws LocalClusterException if it is not running
     */
    public long kill(LocalProcess local) {
        ProcessHandle process = local.process()
                .orElseThrow(() -> new LocalClusterException(local.name() + " is not running; 'kvctl up' restarts it"));
        killAndAwait(local, process);
        local.forgetProcess();
        return process.pid();
    }

    /** Deletes the stopped cluster with all its data. */
    public void wipe() {
        List<String> running = new ArrayList<>();
        members.stream()
                .filter(member -> member.process().isPresent() || member.dataIsInUse())
                .forEach(member -> running.add(member.id()));
        if (!running.isEmpty()) {
            throw new LocalClusterException("members are still running: " + String.join(", ", running));
        }
        directory.wipe(layout);
    }

    private static void killAndAwait(LocalProcess local, ProcessHandle process) {
        process.destroyForcibly();
        if (!Processes.awaitExit(process, KILL_TIME)) {
            throw new LocalClusterException(local.name() + " (process " + process.pid()
                    + ") did not exit even after SIGKILL; it may be waiting for a disk");
        }
    }
}
