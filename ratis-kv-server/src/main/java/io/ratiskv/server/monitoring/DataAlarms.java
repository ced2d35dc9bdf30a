package io.ratiskv.server.monitoring;

import io.ratiskv.protocol.OtherHistory;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.http.Check;
import io.ratiskv.server.membership.HistoryCheck;
import io.ratiskv.server.metrics.MetricSources;
import io.ratiskv.server.raft.EarlierData;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.storage.StoreException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Shows the findings about this member's data that need an operator in its status, metrics and readiness probe.
 *
 * <p>Thread: any.
 */
public final class DataAlarms {
    private final BooleanSupplier isStoreDamaged;
    private final Supplier<List<Path>> contradicting;
    private final Supplier<List<String>> starvedFollowers;
    private final IntSupplier members;
    private final HistoryCheck history;

    DataAlarms(
            BooleanSupplier isStoreDamaged,
            Supplier<List<Path>> contradicting,
            Supplier<List<String>> starvedFollowers,
            IntSupplier members,
            HistoryCheck history) {
        this.history = history;
        this.isStoreDamaged = isStoreDamaged;
        this.contradicting = contradicting;
        this.starvedFollowers = starvedFollowers;
        this.members = members;
    }

    public static DataAlarms of(RatisMember member, EarlierData earlier, HistoryCheck history) {
        return new DataAlarms(
                () -> hasDamagedStore(member),
                earlier::contradicting,
                member::starvedFollowers,
                () -> member.group().configuration().members().size(),
                history);
    }

    private static boolean hasDamagedStore(RatisMember member) {
        try {
            return member.state().get().damage().found().isPresent();
        } catch (NotAppendedException beingReplaced) {
            return false;
        }
    }

    /** Returns the current alarms, as messages for the operator. */
    public List<String> alarms() {
        List<String> alarms = new ArrayList<>();
        if (isStoreDamaged.getAsBoolean()) {
            alarms.add("its store is damaged, and reads of the damaged part fail. Check the disk; "
                    + StoreException.REFILL);
        }
        for (String follower : starvedFollowers.get()) {
            alarms.add("its Raft log cannot be read, so " + follower + " cannot catch up. Before you restart it, see"
                    + " 'Damaged files' in docs/operate/corruption.md");
        }
        for (Path kept : contradicting.get()) {
            alarms.add(kept + " may have the only copy of acknowledged writes. Move it out of the data directory, and"
                    + " see 'A disk has lost writes' in docs/operate/corruption.md");
        }
        for (OtherHistory other : history.otherHistories()) {
            alarms.add(
                    "a member " + other.getMemberId()
                            + " has another history than this one. See 'Two clusters have one name' in docs/operate/corruption.md");
        }
        return alarms;
    }

    public void connect(MetricSources sources) {
        sources.isStoreDamaged.set(isStoreDamaged);
        sources.hasKeptWrites.set(() -> !contradicting.get().isEmpty());
        sources.history.set(history);
    }

    /**
     * Returns a readiness check, so that a rolling restart does not rely on a member that any write may stop. The only
     * member stays ready, because clients have no other.
     */
    public Check readiness() {
        boolean damaged = isStoreDamaged.getAsBoolean();
        boolean passed = !damaged || members.getAsInt() == 1;
        return Check.of("damage", passed, damaged ? "the store is damaged" : "none is known");
    }
}
