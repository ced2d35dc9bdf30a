package io.ratiskv.jepsen.system;

import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.Jvms;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members, the gateway and the archiver of a secured cluster, and the steps from which procedures are composed.
 * The directory {@code certificates} is the machine with the CAs; every holder has a copy of its own files. Only the
 * thread of the test changes it.
 */
final class SecuredCluster implements Cluster, AutoCloseable {
    static final String ADMIN = "admin";
    static final String MONITOR = "monitor";
    static final String WEB = "web";
    private static final String ARCHIVER = "archiver";

    private final Path directory;
    private final Journal journal;
    private final List<Member> members = new ArrayList<>();
    private final List<Member> allHosts = new ArrayList<>();
    private final List<String> users = new ArrayList<>();
    private final List<String> serviceUsers = new ArrayList<>();
    private final ServerProcess gateway;
    private final ServerProcess archiver;
    private final List<Integer> ports = FreePorts.free(2);
    private final Map<String, String> sharedSettings = new LinkedHashMap<>();
    private final AccessFile access = new AccessFile();
    private final TokenFiles tokens;
    private Release release;
    private @Nullable Member gatewayHost;
    private int generation;

    SecuredCluster(Release release, Path directory, Journal journal) {
        this.release = release;
        this.directory = directory;
        this.journal = journal;
        this.tokens = new TokenFiles(directory.resolve("tokens"), journal);
        this.gateway = new ServerProcess("gateway", directory.resolve("gateway"));
        this.archiver = new ServerProcess("archiver", directory.resolve("archiver"));
    }

    /** The key that a user may write besides its grants, to show whether a credential is accepted. */
    static String probeKey(String user) {
        return "probe/" + user;
    }

    /** Follows "Three servers from the archive" and "Secure a new cluster". */
    void install(int size) {
        kvctl().run("cert", "init");
        issue(ADMIN);
        tokens.memberSettings().forEach(this::set);
        List<Member> founders = new ArrayList<>();
        while (founders.size() < size) {
            founders.add(newHost(nextName()));
        }
        configureNewCluster(founders);
        startMembers();
        archiveClassesOfKvctl();
        addUsers(Map.of(MONITOR, List.of("observe"), ARCHIVER, List.of("backup"), WEB, List.of()));
        startGateway();
        startArchiver();
    }

    /** The first {@code put} of a build creates the class archive with which all later commands start faster. */
    void archiveClassesOfKvctl() {
        kvctl().run("put", probeKey(ADMIN), "x");
    }

    @Override
    public Release release() {
        return release;
    }

    @Override
    public String id() {
        return "shop-" + generation;
    }

    @Override
    public String endpoints() {
        return members.stream().map(Member::client).collect(Collectors.joining(","));
    }

    @Override
    public Kvctl kvctl() {
        Map<String, String> environment = Map.of(
                "KVCTL_ENDPOINTS", endpoints(),
                "KVCTL_CERTIFICATES", deployed(ADMIN).toString(),
                "KVCTL_TIMEOUT", "45s",
                "KVCTL_JAVA_OPTS", String.join(" ", Jvms.FRUGAL));
        return new Kvctl(release, directory, environment, journal);
    }

    @Override
    public Path addUser(String name, List<String> grants) {
        addUsers(Map.of(name, grants));
        serviceUsers.add(name);
        return deployed(name);
    }

    @Override
    public Path addTokenLogin(String user) {
        access.bind(user, tokens.issuer());
        applyAccess();
        return tokens.renewed(user);
    }

    TokenFiles tokens() {
        return tokens;
    }

    List<String> tokenUsers() {
        return access.boundUsers();
    }

    /** Follows "Users and queues from a file". The dry run fails if a difference remains. */
    private void applyAccess() {
        String file =
                TextFiles.write(directory.resolve("access.yaml"), access.text()).toString();
        kvctl().run("apply", file);
        kvctl().run("apply", file, "--dry-run");
    }

    @Override
    public URI gateway() {
        return URI.create("https://127.0.0.1:" + ports.get(0));
    }

    String archiverMetrics() {
        return "http://127.0.0.1:" + ports.get(1) + "/metrics";
    }

    boolean isRestored() {
        return generation > 1;
    }

    Path directory() {
        return directory;
    }

    Path archive() {
        return directory.resolve("archive-" + id());
    }

    /** Returns the current members, oldest first. */
    List<Member> members() {
        return List.copyOf(members);
    }

    /** Returns all users but the administrator. */
    List<String> users() {
        return List.copyOf(users);
    }

    /** Returns the users that the application has added. */
    List<String> serviceUsers() {
        return List.copyOf(serviceUsers);
    }

    private void addUsers(Map<String, List<String>> grantsByUser) {
        List<String> names = grantsByUser.keySet().stream().sorted().toList();
        for (String name : names) {
            List<String> grants = new ArrayList<>(grantsByUser.getOrDefault(name, List.of()));
            grants.add("read-write " + probeKey(name));
            for (String grant : grants) {
                access.grant(name, grant);
            }
        }
        applyAccess();
        names.forEach(this::issue);
        users.addAll(names);
    }

    /** Returns a user's directory on the machine with the CAs. */
    Path issued(String user) {
        return directory.resolve("certificates/users/" + user);
    }

    /** Returns the copy that the user's programs read. */
    Path deployed(String user) {
        return directory.resolve("tls/" + user);
    }

    /** Issues a certificate for the user, and deploys it. */
    void issue(String user) {
        kvctl().run("cert", "issue", "user", user, "--force");
        CertificateFiles.copy(issued(user), deployed(user));
    }

    /** Copies the directories to all members and users. */
    void deployCertificates() {
        journal.note("copy the certificate directories to all members and users");
        members.forEach(this::deployCertificate);
        users.forEach(user -> CertificateFiles.copy(issued(user), deployed(user)));
        CertificateFiles.copy(issued(ADMIN), deployed(ADMIN));
    }

    private void deployCertificate(Member member) {
        CertificateFiles.copy(directory.resolve("certificates/members/" + member.name()), member.certificates());
    }

    String nextName() {
        return "n" + (allHosts.size() + 1);
    }

    /** Prepares a host for a member that waits to be added. Concurrent runs use different addresses. */
    Member newHost(String name) {
        int number = allHosts.size() + 1;
        String host =
                "127." + (1 + ProcessHandle.current().pid() % 250) + "." + number / 250 + "." + (1 + number % 250);
        Member member = new Member(name, host, directory.resolve("host" + number + "-" + name));
        allHosts.add(member);
        member.set("cluster.id", id());
        member.set("cluster.bootstrap", "false");
        sharedSettings.forEach(member::set);
        kvctl().run("cert", "issue", "member", name, "--host", host, "--force");
        deployCertificate(member);
        return member;
    }

    /** Configures stopped members as the founders of a cluster with a new name. */
    void configureNewCluster(List<Member> founders) {
        generation++;
        members.clear();
        members.addAll(founders);
        for (Member member : members) {
            member.set("cluster.id", id());
            member.set("cluster.bootstrap", "true");
        }
        updatePeers();
    }

    /** Sets {@code cluster.peers} of all members to the current ones. */
    private void updatePeers() {
        String peers = members.stream()
                .map(member -> member.name() + "=" + member.raft() + "/" + member.client())
                .collect(Collectors.joining(","));
        members.forEach(member -> member.set("cluster.peers", peers));
    }

    /** Changes a setting of all present and future members, for their next start. */
    void set(String setting, String value) {
        sharedSettings.put(setting, value);
        members.forEach(member -> member.set(setting, value));
    }

    /** Installs a release, which processes use from their next start. */
    void use(Release next) {
        release = next;
    }

    void startMembers() {
        members.forEach(this::start);
        members.forEach(Member::awaitReady);
    }

    void start(Member member) {
        journal.note("start " + member.name() + " at " + member.host() + " with release " + release.version());
        member.start(release);
    }

    void stop(Member member) {
        journal.note("stop " + member.name());
        member.stop();
    }

    /** Records that a member has joined. */
    void joined(Member member) {
        members.add(member);
    }

    /** Records that a member has left. If its host had the gateway, another host takes that over. */
    void left(Member member) {
        members.remove(member);
        if (member.equals(gatewayHost)) {
            restartGateway();
        }
    }

    void restartGateway() {
        terminate(gateway);
        startGateway();
    }

    void restartArchiver() {
        terminate(archiver);
        startArchiver();
    }

    private void startGateway() {
        Member beside = members.get(members.size() - 1);
        gatewayHost = beside;
        journal.note("start the gateway beside " + beside.name());
        gateway.start(release.command(
                "gateway",
                "io.ratiskv.gateway.GatewayMain",
                "--gateway.member=" + beside.client(),
                "--gateway.listen=" + gateway().getAuthority(),
                "--security.certificates=" + beside.certificates()));
    }

    private void startArchiver() {
        journal.note("start the archiver for " + archive());
        archiver.start(kvctl().with("KVCTL_CERTIFICATES", deployed(ARCHIVER).toString())
                .commandLine("archive", "run", archive().toString(), "--keep", "14d", "--metrics", "" + ports.get(1)));
    }

    private static void terminate(ServerProcess process) {
        if (process.isAlive()) {
            process.terminate();
            if (process.awaitExit(Await.LIMIT).isEmpty()) {
                throw new Finding("a process did not exit after SIGTERM; see " + process.logFile());
            }
        }
    }

    /** Kills all processes, as the loss of the site does. */
    void kill() {
        allHosts.forEach(Member::kill);
        gateway.kill();
        archiver.kill();
    }

    @Override
    public void close() {
        tokens.close();
        kill();
    }
}
