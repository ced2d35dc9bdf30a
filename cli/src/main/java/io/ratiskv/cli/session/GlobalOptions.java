package io.ratiskv.cli.session;

import io.ratiskv.cli.output.Format;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that every command accepts, before or after its name. */
public final class GlobalOptions {
    @Option(
            names = "--endpoints",
            scope = ScopeType.INHERIT,
            split = ",",
            paramLabel = "HOST:PORT",
            description = "Client addresses of some or all members. Default: $KVCTL_ENDPOINTS or the cluster in"
                    + " $KVCTL_DIR, then 'endpoints' in the config file or the cluster that 'kvctl up' created in the"
                    + " working directory.")
    @Nullable
    List<String> endpoints;

    @Option(
            names = "--timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "TIME",
            description =
                    "Timeout of one call, including retries, from 1ms to 1h. Default: 5s, or 20s with a" + " password.")
    @Nullable
    Duration timeout;

    @Option(
            names = {"-o", "--output"},
            scope = ScopeType.INHERIT,
            paramLabel = "FORMAT",
            description = "Output format: table, json or simple. The default depends on the command.")
    @Nullable
    Format format;

    /** The name that etcd's tools use. */
    @Option(
            names = {"-w", "--write-out"},
            scope = ScopeType.INHERIT,
            hidden = true)
    @Nullable
    Format writeOut;

    @Option(
            names = "--config",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Properties file with the keys endpoints, timeout, output, cluster.id, certificates, user,"
                    + " user.password-file and token-file. Default: $KVCTL_CONFIG, then"
                    + " ~/.config/ratis-kv/kvctl.properties if it exists.")
    @Nullable
    Path config;

    @Option(
            names = "--cluster-id",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            description = "Connect only to members of the cluster with this name.")
    @Nullable
    String clusterId;

    @Option(
            names = "--certificates",
            scope = ScopeType.INHERIT,
            paramLabel = "DIRECTORY",
            description = "Certificates for a secured cluster: a directory with tls.crt, tls.key and ca.crt, as"
                    + " created by 'kvctl cert issue user'. Default: $KVCTL_CERTIFICATES, then those that"
                    + " 'kvctl up --secure' created for the cluster in the working directory, then"
                    + " 'certificates' in the config file.")
    @Nullable
    Path certificates;

    @Option(
            names = "--user",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            description = "Log in as this user with a password; --certificates is then the members' ca.crt."
                    + " Default: $KVCTL_USER, then 'user' in the config file. Without a user, the certificate"
                    + " identifies you.")
    @Nullable
    String user;

    @Option(
            names = PasswordLogin.FILE_OPTION,
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "File with the password of --user on a single line. Default: $KVCTL_USER_PASSWORD_FILE,"
                    + " then 'user.password-file' in the config file, then a prompt.")
    @Nullable
    Path userPasswordFile;

    @Option(
            names = "--token-file",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Log in with the signed token (JWT) in this file; --certificates is then the members' ca.crt."
                    + " Default: $KVCTL_TOKEN_FILE, then 'token-file' in the config file.")
    @Nullable
    Path tokenFile;

    @Option(names = "--verbose", scope = ScopeType.INHERIT, description = "Print stack traces of errors.")
    boolean verbose;

    @Option(
            names = {"-h", "--help"},
            scope = ScopeType.INHERIT,
            usageHelp = true,
            description = "Show this help.")
    boolean help;

    @Nullable
    Format format() {
        return format != null ? format : writeOut;
    }

    /** Returns the options that were given and can be passed on to another command. */
    Map<String, String> given() {
        Map<String, String> given = new LinkedHashMap<>();
        if (endpoints != null) {
            given.put("--endpoints", String.join(",", endpoints));
        }
        if (timeout != null) {
            given.put("--timeout", timeout.toMillis() + "ms");
        }
        if (format() != null) {
            given.put("--output", String.valueOf(format()));
        }
        if (config != null) {
            given.put("--config", config.toString());
        }
        if (clusterId != null) {
            given.put("--cluster-id", clusterId);
        }
        if (certificates != null) {
            given.put("--certificates", certificates.toString());
        }
        if (user != null) {
            given.put("--user", user);
        }
        if (userPasswordFile != null) {
            given.put(PasswordLogin.FILE_OPTION, userPasswordFile.toString());
        }
        if (tokenFile != null) {
            given.put("--token-file", tokenFile.toString());
        }
        return given;
    }
}
