package io.ratiskv.cli.command.cluster;

import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.health.ComparisonFindings;
import io.ratiskv.cli.health.MemberView;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Output;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.MemberDifference;
import io.ratiskv.client.StateHash;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "check",
        description =
                "Checks that the members have identical state, by comparing their state hashes at the"
                        + " same log index, and shows any difference that they have found in their logs or stored rows. Exits with 1 if they differ.",
        footer = {
            "  kvctl check                         all members that respond",
            "  kvctl check --wait 1m               allow more time to find a common index under load"
        })
public final class CheckCommand extends SessionCommand {
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(2);
    private static final Duration TIMEOUT_MAX = Duration.ofHours(1);

    /** Samples kept per member. Under load, one member may be sampled at an index that another has already passed. */
    private static final int SAMPLES_MAX = 1_000;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "How long to search for a common index and to wait for a slow member. Default: 10s.")
    private Duration wait = Duration.ofSeconds(10);

    @Override
    public Integer call() throws InterruptedException {
        List<String> endpoints = session.endpoints();
        try (KvClient db = session.connect(endpoints, timeout())) {
            List<MemberView> members = MemberView.ask(db, endpoints);
            members.stream()
                    .filter(member -> member.status().isEmpty())
                    .forEach(member ->
                            session.console().note(member.endpoint() + " does not respond and is not checked"));
            Optional<String> twoClusters = ClusterNotes.twoClusters(members);
            if (twoClusters.isPresent()) {
                session.console().note("THE MEMBERS DIFFER: " + twoClusters.get());
                return show(List.of(), MemberView.differences(members));
            }
            List<MemberView> present = members.stream()
                    .filter(member -> member.status().isPresent())
                    .toList();
            if (present.size() < 2) {
                if (!MemberView.differences(members).isEmpty()) {
                    return show(List.of(), MemberView.differences(members));
                }
                session.console().note("fewer than two members respond, so there is nothing to compare");
                return ExitCode.UNAVAILABLE;
            }
            return compare(db, members, present);
        }
    }

    /** Returns the timeout of one request. The client accepts at most one hour. */
    private Duration timeout() {
        Duration least = wait.compareTo(TIMEOUT_MIN) < 0 ? TIMEOUT_MIN : wait;
        return least.compareTo(TIMEOUT_MAX) > 0 ? TIMEOUT_MAX : least;
    }

    private int compare(KvClient db, List<MemberView> members, List<MemberView> present) throws InterruptedException {
        Map<String, Map<Long, StateHash>> samples = new LinkedHashMap<>();
        long deadline = System.nanoTime() + wait.toNanos();
        while (true) {
            sample(db, present, samples);
            Optional<Long> common = commonIndex(present, samples);
            // Members whose logs have forked may never reach a common index, but they find that out themselves.
            List<MemberDifference> known = MemberView.differences(statuses(db, present));
            if (common.isPresent()) {
                return conclude(common.get(), members.size(), samples, known);
            }
            if (!known.isEmpty()) {
                return show(List.of(), known);
            }
            if (System.nanoTime() > deadline) {
                session.console()
                        .note(
                                "found no common log index within " + wait.toSeconds()
                                        + " s; if 'kvctl status' shows a member that is catching up, wait for it. Otherwise, try again under less load or with a longer --wait");
                return ExitCode.UNAVAILABLE;
            }
            Thread.sleep(PAUSE.toMillis());
        }
    }

    /** Asks only these members, so that an unresponsive one does not delay every sample. */
    private static List<MemberView> statuses(KvClient db, List<MemberView> present) {
        return present.stream()
                .map(member -> new MemberView(
                        member.endpoint(),
                        member.id(),
                        Optional.of(db.admin().status(member.endpoint())),
                        "",
                        false,
                        false,
                        ErrorDetail.NONE))
                .toList();
    }

    private static void sample(KvClient db, List<MemberView> present, Map<String, Map<Long, StateHash>> samples) {
        List<CompletableFuture<StateHash>> responses = new ArrayList<>();
        present.forEach(member -> responses.add(db.async().admin().hash(member.endpoint())));
        for (int i = 0; i < present.size(); i++) {
            try {
                StateHash hash = responses.get(i).join();
                Map<Long, StateHash> seen =
                        samples.computeIfAbsent(present.get(i).id(), id -> new LinkedHashMap<>());
                if (seen.size() < SAMPLES_MAX) {
                    seen.put(hash.appliedIndex(), hash);
                }
            } catch (java.util.concurrent.CompletionException failed) {
                if (failed.getCause() instanceof KvException refused) {
                    throw refused;
                }
                throw failed;
            }
        }
    }

    /** Returns the highest index at which every member was sampled. */
    private static Optional<Long> commonIndex(List<MemberView> present, Map<String, Map<Long, StateHash>> samples) {
        List<Map<Long, StateHash>> all =
                present.stream().map(member -> samples.get(member.id())).toList();
        return all.get(0).keySet().stream()
                .filter(index -> all.stream().allMatch(seen -> seen.containsKey(index)))
                .max(Long::compare);
    }

    private int conclude(
            long index, int asked, Map<String, Map<Long, StateHash>> samples, List<MemberDifference> known) {
        List<Row> rows = new ArrayList<>();
        List<Long> hashes = new ArrayList<>();
        samples.forEach((id, seen) -> {
            StateHash hash = java.util.Objects.requireNonNull(seen.get(index));
            hashes.add(hash.hash());
            rows.add(new Row()
                    .text("member", id)
                    .number("index", index)
                    .number("revision", hash.revision())
                    .text("hash", HexFormat.of().toHexDigits(hash.hash())));
        });
        if (!known.isEmpty()) {
            return show(rows, known);
        }
        boolean equal = hashes.stream().distinct().count() == 1;
        session.output(Format.TABLE).all("members", rows, new Row().flag("equal", equal));
        if (!equal) {
            session.console()
                    .note("THE MEMBERS DIFFER at index " + index
                            + ": keep their data directories, and see 'Members differ' in docs/operate/corruption.md");
            return ExitCode.NO;
        }
        session.console()
                .note(rows.size() + " members are equal at index " + index
                        + (rows.size() < asked ? "; " + (asked - rows.size()) + " not checked" : ""));
        return ExitCode.OK;
    }

    /** Shows the differences that the members have found. */
    private int show(List<Row> rows, List<MemberDifference> known) {
        Output output = session.output(Format.TABLE);
        if (!rows.isEmpty() || output.format() == Format.JSON) {
            output.all("members", rows, new Row().flag("equal", false));
        }
        known.stream()
                .map(ComparisonFindings::of)
                .forEach(finding ->
                        session.console().note("THE MEMBERS DIFFER: " + finding.what() + "; " + finding.advice()));
        return ExitCode.NO;
    }
}
