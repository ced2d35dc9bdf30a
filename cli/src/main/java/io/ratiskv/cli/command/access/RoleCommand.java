package io.ratiskv.cli.command.access;

import io.ratiskv.cli.command.common.CommandGroup;
import io.ratiskv.cli.command.common.ConnectedCommand;
import io.ratiskv.cli.command.common.EncodingOptions;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.Session;
import io.ratiskv.client.AccessVerdict;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.RoleInfo;
import io.ratiskv.client.UserInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "role",
        description = {
            "Manages roles, which define what users may do. Grants are additive; there are no deny rules.",
            "A request is denied entirely unless the grants cover its whole range."
        },
        footer = {
            "  kvctl role grant orders read-write orders/ --prefix",
            "  kvctl role grant orders send billing                 a queue or a topic",
            "  kvctl role grant operator operate",
            "  kvctl role test ann read orders/7                    exit with 1 if access is denied",
            "  kvctl role list"
        },
        subcommands = {
            RoleCommand.GrantIt.class,
            RoleCommand.Revoke.class,
            RoleCommand.Remove.class,
            RoleCommand.Test.class,
            RoleCommand.ListAll.class,
            RoleCommand.Show.class
        })
public final class RoleCommand extends CommandGroup {
    private static int did(Session session, String what, String role) {
        session.output(Format.SIMPLE).one(new Row().text("role", role), what + " " + role);
        return ExitCode.OK;
    }

    @Command(
            name = "grant",
            description = "Adds a grant to a role, and creates the role if it does not exist.",
            footer = {
                "  kvctl role grant orders read-write orders/ --prefix",
                "  kvctl role grant monitoring observe",
                "  kvctl role grant root admin"
            })
    static final class GrantIt extends SessionCommand {
        @Mixin
        private GrantArguments what = new GrantArguments();

        @Override
        public Integer call() {
            List<Grant> grants = what.grantsToChange();
            try (KvClient db = session.connect()) {
                db.accessControl().grant(what.name(), grants);
                return did(session, "granted to", what.name());
            }
        }
    }

    @Command(
            name = "revoke",
            description = "Revokes a grant. Specify it exactly as it was granted: part of a range cannot be revoked.",
            footer = {"  kvctl role revoke orders write orders/ --prefix", "  kvctl role revoke orders read a m --range"
            })
    static final class Revoke extends SessionCommand {
        @Mixin
        private GrantArguments what = new GrantArguments();

        @Override
        public Integer call() {
            List<Grant> grants = what.grantsToChange();
            try (KvClient db = session.connect()) {
                BindingNotes.printedBy(session, db).revoke(what.name(), grants);
                return did(session, "revoked from", what.name());
            }
        }
    }

    @Command(name = "remove", description = "Deletes a role and removes it from all users.")
    static final class Remove extends ConnectedCommand {
        @Parameters(index = "0", paramLabel = "ROLE", description = "The role.")
        private String name = "";

        @Override
        protected int run(KvClient db) {
            BindingNotes.printedBy(session, db).removeRole(name);
            return did(session, "removed", name);
        }
    }

    @Command(
            name = "test",
            description = "Tests whether the roles of a user allow an operation. Exits with 1 if they do not.",
            footer = {"  kvctl role test ann read orders/7", "  kvctl role test ann write orders/ --prefix"})
    static final class Test extends SessionCommand {
        @Mixin
        private GrantArguments what = new GrantArguments();

        @Override
        public Integer call() {
            List<Grant> wanted = what.grants();
            String user = what.name();
            try (KvClient db = session.connect()) {
                AccessVerdict verdict = new AccessVerdict(true, Optional.empty());
                for (Grant grant : wanted) {
                    if (verdict.allowed()) {
                        verdict = db.accessControl().test(user, grant);
                    }
                }
                Row row = new Row().text("user", user).flag("allowed", verdict.allowed());
                String from = verdict.notCovered()
                        .map(key -> ": no role of " + user + " covers " + key)
                        .orElse("");
                session.output(Format.SIMPLE).one(row, verdict.allowed() ? "yes" : "no" + from);
                return verdict.allowed() ? ExitCode.OK : ExitCode.NO;
            }
        }
    }

    @Command(name = "list", description = "Lists all roles with their users. 'kvctl role show' prints the grants.")
    static final class ListAll extends ConnectedCommand {
        @Override
        protected int run(KvClient db) {
            List<UserInfo> users = db.accessControl().users();
            List<Row> rows = db.accessControl().roles().stream()
                    .map(role -> row(role, users))
                    .toList();
            list(session, "roles", rows, "there are no roles; 'kvctl role grant' creates one");
            return ExitCode.OK;
        }

        private static Row row(RoleInfo role, List<UserInfo> users) {
            List<String> holders = users.stream()
                    .filter(user -> user.roles().contains(role.name()))
                    .map(UserInfo::name)
                    .toList();
            return new Row()
                    .text("role", role.name())
                    .number("grants", role.grants().size())
                    .text("users", String.join(",", holders));
        }
    }

    @Command(
            name = "show",
            description =
                    "Shows the grants of the given roles, or of all roles. Exits with 1 if a role does not exist.",
            footer = {"  kvctl role show", "  kvctl role show orders"})
    static final class Show extends ConnectedCommand {
        @Parameters(arity = "0..*", paramLabel = "ROLE", description = "Roles to show. Default: all.")
        private List<String> names = List.of();

        @Mixin
        private EncodingOptions encoding = new EncodingOptions();

        @Override
        protected int run(KvClient db) {
            List<RoleInfo> roles = db.accessControl().roles().stream()
                    .filter(role -> names.isEmpty() || names.contains(role.name()))
                    .toList();
            List<Row> rows = new ArrayList<>();
            roles.forEach(role -> role.grants().forEach(grant -> rows.add(row(role, grant))));
            list(session, "grants", rows, "there is no such role");
            return roles.size() < names.size() ? ExitCode.NO : ExitCode.OK;
        }

        private Row row(RoleInfo role, Grant grant) {
            Bytes start = grant.range().map(KeyRange::start).orElse(Bytes.EMPTY);
            Bytes end = grant.range().map(KeyRange::end).orElse(Bytes.EMPTY);
            return new Row()
                    .text("role", role.name())
                    .text("verb", GrantArguments.word(grant.verb()))
                    .bytes("start", start, encoding.encoding())
                    .bytes("end", end, encoding.encoding());
        }
    }
}
