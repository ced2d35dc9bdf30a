package io.ratiskv.cli.command.cluster;

import io.ratiskv.cli.command.common.CommandGroup;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.client.MembershipChange;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "member",
        description = {
            "Lists and changes the members of the cluster. All changes are idempotent: a change that"
                    + " is already in effect succeeds.",
            "If a change is rejected or fails, its error message says what to do."
        },
        footer = {
            "  kvctl member list",
            "  kvctl member add n4 --raft=h4:7200 --client=h4:7100",
            "  kvctl member remove n2",
            "  kvctl member replace n2 --raft=h5:7200 --client=h5:7100",
            "  kvctl member move-leader n3"
        },
        subcommands = {
            MemberListCommand.class,
            MemberCommand.Add.class,
            MemberCommand.Remove.class,
            MemberCommand.Replace.class,
            MemberRelocateCommand.class,
            MemberCommand.MoveLeader.class
        })
public final class MemberCommand extends CommandGroup {
    /** Base class of the commands that change the membership. */
    private abstract static class Change extends SessionCommand {
        final int make(MembershipChange change, MemberChange.Words words) {
            return MemberChange.of(session, Duration.ZERO).make(change, words);
        }

        /** Makes a change that involves a process which may still be starting. */
        final int make(MembershipChange change, Starting process, MemberChange.Words words) {
            return MemberChange.of(session, process.wait).make(change, words);
        }
    }

    /** The argument that names an existing member. */
    static final class Existing {
        @Parameters(index = "0", paramLabel = "NAME", description = "Name of the member.")
        private String name = "";
    }

    /** Options for the addresses of a member. */
    static final class Addresses {
        @Option(
                names = "--raft",
                required = true,
                paramLabel = "HOST:PORT",
                description = "Address at which other members reach it for Raft. A host name is resolved on every"
                        + " connection attempt.")
        private String raft = "";

        @Option(
                names = "--client",
                required = true,
                paramLabel = "HOST:PORT",
                description = "Address at which clients reach it. Other members also use it for reads.")
        private String client = "";
    }

    /** The option for how long to wait for a new member's process. */
    static final class Starting {
        @Option(
                names = "--wait",
                paramLabel = "TIME",
                description = "How long to wait for the member's process to respond while it starts. Default: 2m.")
        private Duration wait = Duration.ofMinutes(2);
    }

    @Command(
            name = "add",
            description = {
                "Adds a member. Start its process first, with an empty data directory,"
                        + " cluster.bootstrap=false and the same cluster.id.",
                "The member catches up before it votes. kvctl shows the progress; interrupting kvctl does"
                        + " not cancel the change, but 'member remove' does. After a wrong address, repeat the"
                        + " command with the right one."
            },
            footer = {"  kvctl member add n4 --raft=h4:7200 --client=h4:7100"})
    static final class Add extends Change {
        @Parameters(index = "0", paramLabel = "NAME", description = "Name of the member (its member.id).")
        private String name = "";

        @Mixin
        private Addresses addresses = new Addresses();

        @Mixin
        private Starting process = new Starting();

        @Override
        public Integer call() {
            return make(
                    MembershipChange.add(name, addresses.raft, addresses.client),
                    process,
                    new MemberChange.Words("is now a member", "was already a member", "is a member"));
        }
    }

    @Command(
            name = "remove",
            description = {
                "Removes a member, whether or not it is running. If it is the leader, leadership is"
                        + " transferred first. If it is still catching up, its addition is cancelled.",
                "Its process exits with code 0 and does not rejoin the cluster unless it is added again."
            },
            footer = {"  kvctl member remove n2"})
    static final class Remove extends Change {
        @Mixin
        private Existing member = new Existing();

        @Override
        public Integer call() {
            return make(
                    MembershipChange.remove(member.name),
                    new MemberChange.Words("is no longer a member", "was not a member", "is not a member"));
        }
    }

    @Command(
            name = "replace",
            description = {
                "Replaces a member with a new process, for example on another host, address or disk.",
                "Start the new process first, with the same member.id, an empty data directory and"
                        + " cluster.bootstrap=false."
            },
            footer = {"  kvctl member replace n2 --raft=h5:7200 --client=h5:7100"})
    static final class Replace extends Change {
        @Mixin
        private Existing member = new Existing();

        @Mixin
        private Addresses addresses = new Addresses();

        @Mixin
        private Starting process = new Starting();

        @Override
        public Integer call() {
            return make(
                    MembershipChange.replace(member.name, addresses.raft, addresses.client),
                    process,
                    new MemberChange.Words(
                            "is now the process at " + addresses.client,
                            "was already the process at " + addresses.client,
                            "is the process at " + addresses.client));
        }
    }

    @Command(
            name = "move-leader",
            description = "Transfers leadership to a member. New writes are delayed by a fraction of a second.",
            footer = {"  kvctl member move-leader n3"})
    static final class MoveLeader extends Change {
        @Mixin
        private Existing member = new Existing();

        @Override
        public Integer call() {
            return make(
                    MembershipChange.moveLeader(member.name),
                    new MemberChange.Words("is now the leader", "was already the leader", "leads"));
        }
    }
}
