package io.ratiskv.cli.command.cluster;

import io.ratiskv.cli.command.common.ProgressLine;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.Session;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Member;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.MembershipException;
import io.ratiskv.client.MembershipProgress;
import io.ratiskv.protocol.units.Units;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Performs one membership change and reports its progress on standard error. */
final class MemberChange {
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** Short, because the leader is looked up only to choose the wording of the result. */
    private static final long LEADER_MILLIS = 2_000;

    private final Session session;
    private final Duration timeout;
    private final ProgressLine display;

    private MemberChange(Session session, Duration timeout) {
        this.session = session;
        this.timeout = timeout;
        this.display = new ProgressLine(session.console());
    }

    /**
     * Creates a change.
     *
     * @param timeout how long to wait for a new member that does not respond yet
     */
    static MemberChange of(Session session, Duration timeout) {
        return new MemberChange(session, timeout);
    }

    /**
     * The wording of the result.
     *
     * @param becomes if this command made the change
     * @param was if the change was not needed
     * @param is if neither is certain, because this command may have made the change and lost the response
     */
    record Words(String becomes, String was, String is) {}

    int make(MembershipChange change, Words words) {
        try (KvClient db = session.connect()) {
            boolean wasSo = isSo(db, change);
            boolean changed = change(db, change);
            display.close();
            String name = change.member().id();
            Row row = new Row().text("member", name).flag("changed", changed);
            session.output(Format.SIMPLE)
                    .one(row, name + " " + (changed ? words.becomes : wasSo ? words.was : words.is));
            return ExitCode.OK;
        }
    }

    /** Returns whether the change is already in effect, or false if that is unknown. */
    private boolean isSo(KvClient db, MembershipChange change) {
        Member wanted = change.member();
        try {
            return switch (change.kind()) {
                case ADD, REPLACE ->
                    db.admin().members().stream()
                            .anyMatch(each -> each.id().equals(wanted.id())
                                    && each.raftAddress().equals(wanted.raftAddress())
                                    && each.clientAddress().equals(wanted.clientAddress()));
                case REMOVE ->
                    db.admin().members().stream().noneMatch(each -> each.id().equals(wanted.id()));
                case MOVE_LEADER -> leader(db).equals(wanted.id());
            };
        } catch (KvException unavailable) {
            return false;
        }
    }

    /** Returns the leader according to the first member that reports one, or an empty string after a timeout. */
    private String leader(KvClient db) {
        CompletableFuture<String> leader = new CompletableFuture<>();
        for (String endpoint : session.endpoints()) {
            db.async()
                    .admin()
                    .status(endpoint)
                    .thenApply(MemberStatus::leaderId)
                    .thenAccept(id -> {
                        if (!id.isEmpty()) {
                            leader.complete(id);
                        }
                    });
        }
        return leader.completeOnTimeout("", LEADER_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }

    /**
     * Retries while the new member is unreachable: a starting process does not listen yet, and on Kubernetes its name
     * does not resolve yet.
     */
    private boolean change(KvClient db, MembershipChange change) {
        long started = System.nanoTime();
        while (true) {
            try {
                return db.admin().change(change, this::show);
            } catch (MembershipException refused) {
                if (refused.reason() != MembershipException.Reason.UNREACHABLE
                        || System.nanoTime() - started >= timeout.toNanos()) {
                    display.close();
                    throw refused;
                }
                show("waiting up to " + Units.time(timeout) + ": " + refused.getMessage());
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private void show(MembershipProgress progress) {
        if (!progress.done()) {
            display.update(progress.what(), line(progress));
        }
    }

    private void show(String line) {
        display.step(line, line);
    }

    private static String line(MembershipProgress progress) {
        if (progress.goal() == 0) {
            return progress.what();
        }
        return progress.what() + ": "
                + (progress.inBytes()
                        ? "snapshot, " + Units.bytes(progress.reached()) + " of " + Units.bytes(progress.goal())
                        : String.format(Locale.ROOT, "entry %,d of %,d", progress.reached(), progress.goal()));
    }
}
