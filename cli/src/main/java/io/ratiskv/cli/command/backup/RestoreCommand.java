package io.ratiskv.cli.command.backup;

import io.ratiskv.cli.command.backup.RestoreEffect.State;
import io.ratiskv.cli.command.common.CommandGroup;
import io.ratiskv.cli.command.common.ConnectedCommand;
import io.ratiskv.cli.command.common.GapJson;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Output;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.cli.text.Quoting;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.History;
import io.ratiskv.client.KvClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "restore",
        description = {
            "Reports what the latest restore or promotion has affected, and accepts it.",
            "To restore a backup or an archive, use 'kvctl snapshot restore'."
        },
        footer = {"  kvctl restore report", "  kvctl restore accept"},
        subcommands = {RestoreCommand.Report.class, RestoreCommand.Accept.class})
public final class RestoreCommand extends CommandGroup {
    @Command(
            name = "report",
            description = {
                "Shows the interval whose writes the latest restore has lost, and what that affects: access, prepared"
                        + " branches, sagas, outboxes, table sync, links, the bridge and queues. It changes nothing.",
                "Each entry is 'affected' or 'unchecked', and names the next step. An entry is unchecked if the store"
                        + " cannot know the answer, or if you lack a permission; run the command as an administrator."
            },
            footer = {
                "  kvctl restore report",
                "  kvctl restore report --audit old/n1/audit --audit old/n2/audit --audit old/n3/audit",
                "  kvctl restore report -o json | jq '.effects[] | select(.state==\"affected\")'"
            })
    static final class Report extends ConnectedCommand {
        @Option(
                names = "--audit",
                paramLabel = "DIRECTORY",
                description = "The directory audit/ of a former member, in which to find the changes of access that"
                        + " were lost. Repeat it for each member.")
        private List<Path> audits = new ArrayList<>();

        @Override
        protected int run(KvClient db) throws IOException {
            History history = db.admin().history();
            List<RestoreEffect> effects = new ArrayList<>();
            if (history.latestGap().isPresent()) {
                History.Gap gap = history.latestGap().get();
                effects.addAll(FormerAuditLogs.read(
                        audits.stream().map(session::resolve).toList(), gap.lastWrite()));
                effects.addAll(RestoreEffects.examine(db, history));
            } else if (history.upgraded()) {
                effects.add(new RestoreEffect(
                        "restore",
                        State.UNCHECKED,
                        "releases before 0.5 record no restore, and one of them has founded or restored this cluster",
                        "after such a restore, follow 'After a restore' in docs/operate/disaster-recovery.md"));
            }
            Output output = session.output(Format.SIMPLE);
            if (output.format() == Format.SIMPLE) {
                print(history, effects);
            } else {
                output.all("effects", effects.stream().map(RestoreEffect::row).toList(), summary(history));
                session.console().note(interval(history));
            }
            return ExitCode.OK;
        }

        private void print(History history, List<RestoreEffect> effects) {
            line(interval(history));
            for (RestoreEffect effect : effects) {
                line("");
                line(effect.subject() + " (" + effect.state().word() + "): " + effect.what());
                line("  -> " + effect.next());
            }
            if (history.latestGap().isPresent()) {
                line("");
                line(
                        switch (history.acceptance()) {
                            case ACCEPTED -> "The restore has been accepted.";
                            case PENDING -> "The cluster runs normally. After these steps, run 'kvctl restore accept'.";
                            case PAUSED -> "No messages are delivered. After these steps, run 'kvctl restore accept'.";
                        });
            }
        }

        /** Names come from users and files, so control characters are escaped. */
        private void line(String text) {
            session.console().out().println(Quoting.escape(Bytes.of(text)));
        }

        private static String interval(History history) {
            return history.latestGap()
                    .map(gap -> "Restored from cluster " + gap.clusterId() + " at revision " + gap.lastRevision()
                            + ". Its later writes are lost: those after "
                            + gap.lastWrite().map(Instant::toString).orElse("an unknown time")
                            + gap.resumed()
                                    .map(time -> ", up to the start of this cluster at " + time)
                                    .orElse("")
                            + ".")
                    .orElse("No restore is recorded.");
        }

        private static Row summary(History history) {
            return new Row()
                    .text("acceptance", history.acceptance().name().toLowerCase(Locale.ROOT))
                    .json("gap", history.latestGap().map(GapJson::of).orElse(new JsonValue.Word("null")));
        }
    }

    @Command(
            name = "accept",
            description = {
                "Records that the effects of the latest restore have been checked. The paused cluster starts to"
                        + " deliver messages; that cannot be undone.",
                "It needs the permission 'operate', and can be repeated."
            },
            footer = "  kvctl restore accept")
    static final class Accept extends ConnectedCommand {
        @Override
        protected int run(KvClient db) {
            History.Acceptance before = db.admin().history().acceptance();
            boolean changed = before != History.Acceptance.ACCEPTED;
            if (changed) {
                db.admin().acceptRestore();
            }
            String result = switch (before) {
                case ACCEPTED -> "no restore waits for its acceptance";
                case PENDING -> "accepted the restore";
                case PAUSED -> "accepted the restore; messages are delivered again";
            };
            session.output(Format.SIMPLE).one(new Row().flag("changed", changed), result);
            return ExitCode.OK;
        }
    }
}
