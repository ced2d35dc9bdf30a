package io.ratiskv.cli.command.access;

import io.ratiskv.cli.command.common.CommandGroup;
import io.ratiskv.cli.command.common.ConnectedCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.cli.text.Words;
import io.ratiskv.client.AccessControl;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.RetainedPassword;
import io.ratiskv.client.TokenSubject;
import io.ratiskv.client.UserInfo;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "user",
        description = {
            "Manages the users of a secured cluster. A user's roles define what the user may do.",
            "Users authenticate with a certificate that contains their name, with a password, or with a signed token."
        },
        footer = {
            "  kvctl user add ann --role orders                     then 'kvctl cert issue user ann'",
            "  kvctl user add shop --role orders --ask-password",
            "  kvctl user disable ann                               also closes the user's connections",
            "  kvctl user list"
        },
        subcommands = {
            UserCommand.Add.class,
            UserCommand.Remove.class,
            UserCommand.Disable.class,
            UserCommand.Enable.class,
            UserCommand.Password.class,
            UserCommand.AddSubject.class,
            UserCommand.RemoveSubject.class,
            UserRevokeCertificatesCommand.class,
            UserCommand.GrantRole.class,
            UserCommand.RevokeRole.class,
            UserCommand.ListAll.class,
            UserCommand.Show.class
        })
public final class UserCommand extends CommandGroup {
    /** Base class of the commands that change one user. */
    abstract static class OfOne extends ConnectedCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "The user.")
        String name = "";

        /** Makes the change and returns the confirmation to print. */
        abstract String change(AccessControl access) throws IOException;

        @Override
        protected final int run(KvClient db) throws IOException {
            String done = change(BindingNotes.printedBy(session, db));
            session.output(Format.SIMPLE).one(new Row().text("user", name), done);
            return ExitCode.OK;
        }
    }

    @Command(
            name = "add",
            description =
                    "Adds a user. A user without a password or token subject needs a certificate: 'kvctl cert issue user NAME'.",
            footer = {
                "  kvctl user add ann --role orders,reports",
                "  kvctl user add billing --role orders --service-account shop/billing",
                "  kvctl user add shop --role orders --password-file shop.password"
            })
    static final class Add extends OfOne {
        @Option(
                names = "--role",
                split = ",",
                paramLabel = "ROLE",
                description = "Roles of the user. Their permissions are combined.")
        private List<String> roles = List.of();

        @Option(names = "--ask-password", description = "Prompt for the user's password.")
        private boolean ask;

        @Mixin
        private PasswordOptions password = new PasswordOptions();

        @Mixin
        private SubjectOptions tokens = new SubjectOptions();

        @Override
        String change(AccessControl access) throws IOException {
            TokenSubject subject = tokens.isGiven() ? tokens.subject() : null;
            if (ask || password.isGiven()) {
                access.addUser(name, roles, password.password(session, name));
            } else {
                access.addUser(name, roles);
            }
            if (access.userRevocations().stream()
                    .anyMatch(one -> one.removed() && one.user().equals(name))) {
                session.console()
                        .note("the certificates of the removed user " + name + " are valid for this one; if that is not"
                                + " intended, run 'kvctl user revoke-certificates " + Words.quote(name) + "'");
            }
            if (subject != null) {
                try {
                    access.addTokenSubject(name, subject);
                } catch (KvException e) {
                    session.console()
                            .note("added " + name
                                    + ", but adding its subject has failed: use 'kvctl user add-subject'");
                    throw e;
                }
            }
            return "added " + name;
        }
    }

    @Command(
            name = "remove",
            description = {
                "Removes a user.",
                "Without --revoke-certificates, the user's certificates are valid for a later user with this name."
            })
    static final class Remove extends OfOne {
        @Option(
                names = "--revoke-certificates",
                description = "Also revoke all certificates that were issued for the user.")
        private boolean revoke;

        @Override
        String change(AccessControl access) throws IOException {
            if (revoke && access.status().self().equals(name)) {
                throw new UsageException("a removed user cannot revoke its own certificates: use another identity");
            }
            access.removeUser(name);
            if (!revoke) {
                session.console()
                        .note("the certificates of " + name + " are valid again if the name is reused, unless you run"
                                + " 'kvctl user revoke-certificates " + Words.quote(name) + "'");
                return "removed " + name;
            }
            try {
                return "removed " + name + ", and "
                        + UserRevokeCertificatesCommand.revoke(session, access, name, List.of(), Duration.ZERO);
            } catch (KvException e) {
                session.console()
                        .note("removed " + name + ", but the revocation has failed: run 'kvctl user"
                                + " revoke-certificates " + Words.quote(name) + "'");
                throw e;
            }
        }
    }

    @Command(
            name = "disable",
            description = "Closes a user's connections and rejects new ones until the user is enabled again.")
    static final class Disable extends OfOne {
        @Override
        String change(AccessControl access) {
            access.disableUser(name);
            return "disabled " + name;
        }
    }

    @Command(name = "enable", description = "Enables a disabled user.")
    static final class Enable extends OfOne {
        @Override
        String change(AccessControl access) {
            access.enableUser(name);
            return "enabled " + name;
        }
    }

    @Command(
            name = "password",
            description = "Changes the password of a user. Open connections are not affected.",
            footer = {
                "  kvctl user password shop",
                "  kvctl user password shop --password-file shop.password --retain-current",
                "  kvctl user password shop --discard-retained"
            })
    static final class Password extends OfOne {
        @Option(names = "--remove", description = "Remove the password, so that the user needs a certificate.")
        private boolean remove;

        @Option(
                names = "--retain-current",
                description = "Keep the current password valid beside the new one, until --discard-retained.")
        private boolean retain;

        @Option(
                names = "--discard-retained",
                description = "Invalidate the retained password. 'kvctl user show' shows whether it is still in use.")
        private boolean discard;

        @Mixin
        private PasswordOptions password = new PasswordOptions();

        @Override
        String change(AccessControl access) throws IOException {
            if (remove && password.isGiven()) {
                throw new UsageException("--remove and --password-file are mutually exclusive");
            }
            if ((remove && retain) || (discard && (remove || retain || password.isGiven()))) {
                throw new UsageException(
                        "--remove and --discard-retained cannot be combined with another option of this command");
            }
            if (discard) {
                access.discardRetainedPassword(name);
                return "discarded the retained password of " + name;
            }
            if (retain) {
                access.setPasswordRetainingCurrent(name, password.password(session, name));
                return "changed the password of " + name + "; the previous one is valid until --discard-retained";
            }
            if (remove) {
                access.removePassword(name);
                return "removed the password of " + name;
            }
            access.setPassword(name, password.password(session, name));
            return "changed the password of " + name;
        }
    }

    @Command(name = "add-subject", description = "Lets the signed tokens (JWT) of a subject log in as a user.")
    static final class AddSubject extends OfOne {
        @Mixin
        private SubjectOptions tokens = new SubjectOptions();

        @Override
        String change(AccessControl access) {
            access.addTokenSubject(name, tokens.subject());
            return name + " has the subject " + SubjectOptions.text(tokens.subject());
        }
    }

    @Command(
            name = "remove-subject",
            description = "Removes a token subject from a user, and closes the connections that use its tokens.")
    static final class RemoveSubject extends OfOne {
        @Mixin
        private SubjectOptions tokens = new SubjectOptions();

        @Override
        String change(AccessControl access) {
            access.removeTokenSubject(name, tokens.subject());
            return name + " no longer has the subject " + SubjectOptions.text(tokens.subject());
        }
    }

    /** Base class of the commands that change the roles of a user. */
    abstract static class OfRoles extends OfOne {
        @Parameters(index = "1..*", arity = "1..*", paramLabel = "ROLE", description = "One or more roles.")
        List<String> roles = List.of();
    }

    @Command(name = "grant-role", description = "Assigns roles to a user.")
    static final class GrantRole extends OfRoles {
        @Override
        String change(AccessControl access) {
            access.addRoles(name, roles);
            return name + " has " + String.join(", ", roles);
        }
    }

    @Command(
            name = "revoke-role",
            description = "Removes roles from a user. This takes effect immediately, including on open watches.")
    static final class RevokeRole extends OfRoles {
        @Override
        String change(AccessControl access) {
            access.removeRoles(name, roles);
            return name + " no longer has " + String.join(", ", roles);
        }
    }

    @Command(name = "list", description = "Lists all users with their roles.")
    static final class ListAll extends ConnectedCommand {
        @Override
        protected int run(KvClient db) {
            List<Row> rows = Show.rows(db.accessControl(), db.accessControl().users());
            list(session, "users", rows, "there are no users; 'kvctl user add' adds one");
            return ExitCode.OK;
        }
    }

    @Command(
            name = "show",
            description = "Shows the given users, or all users, with their roles, revoked certificates and the use of"
                    + " retained passwords. Exits with 1 if a user does not"
                    + " exist.",
            footer = {"  kvctl user show", "  kvctl user show ann -o json"})
    static final class Show extends ConnectedCommand {
        @Parameters(arity = "0..*", paramLabel = "NAME", description = "Users to show. Default: all.")
        private List<String> names = List.of();

        @Override
        protected int run(KvClient db) {
            List<UserInfo> users = db.accessControl().users().stream()
                    .filter(user -> names.isEmpty() || names.contains(user.name()))
                    .toList();
            list(session, "users", rows(db.accessControl(), users), "there is no such user");
            return users.size() < names.size() ? ExitCode.NO : ExitCode.OK;
        }

        /** The columns for token subjects, retained passwords and revocations appear only if the cluster has any. */
        private static List<Row> rows(AccessControl access, List<UserInfo> users) {
            Map<String, String> retained =
                    access.retainedPasswords().stream().collect(Collectors.toMap(RetainedPassword::user, Show::use));
            Map<String, String> revoked = new HashMap<>();
            access.userRevocations()
                    .forEach(one -> one.issuedUntil()
                            .ifPresent(until -> revoked.put(
                                    one.user(),
                                    "issued until " + until
                                            + (one.except().isEmpty()
                                                    ? ""
                                                    : ", except " + one.except().size()))));
            Map<String, List<TokenSubject>> subjects = access.tokenSubjects();
            List<Row> rows = new ArrayList<>();
            for (UserInfo user : users) {
                Row row = row(user);
                if (!retained.isEmpty()) {
                    row.text("retainedPassword", retained.getOrDefault(user.name(), ""));
                }
                if (!revoked.isEmpty()) {
                    row.text("revokedCertificates", revoked.getOrDefault(user.name(), ""));
                }
                if (!subjects.isEmpty()) {
                    List<TokenSubject> own = subjects.getOrDefault(user.name(), List.of());
                    row.text(
                            "tokenSubjects",
                            own.stream().map(SubjectOptions::text).collect(Collectors.joining(", ")));
                }
                rows.add(row);
            }
            return rows;
        }

        private static String use(RetainedPassword password) {
            return "connections: " + password.connections() + ", tokens: " + password.tokens() + ", last login: "
                    + password.lastLogin().map(Instant::toString).orElse("none")
                    + (password.unreachable().isEmpty()
                            ? ""
                            : "; unknown at " + String.join(", ", password.unreachable()));
        }

        private static Row row(UserInfo user) {
            return new Row()
                    .text("user", user.name())
                    .text("roles", String.join(",", user.roles()))
                    .flag("enabled", user.enabled())
                    .flag("password", user.hasPassword());
        }
    }
}
