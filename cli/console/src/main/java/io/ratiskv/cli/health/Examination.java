package io.ratiskv.cli.health;

import io.ratiskv.client.Grant;
import io.ratiskv.client.Grant.Verb;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import java.util.List;

/** The parts of a {@link Diagnosis} that send requests of their own. All of them need a leader. */
public enum Examination {
    TRANSACTIONS,
    SYNC,
    GROUPS,
    CONTENTION,
    RESTRICTIONS;

    /** Examines the cluster with this client's permissions. A request that fails or is denied results in a note. */
    public Diagnosis run(KvClient db, MemberReport leader, List<MemberReport> reports) {
        return switch (this) {
            case TRANSACTIONS -> new Diagnosis(TransactionFindings.ask(db), List.of());
            case SYNC -> new Diagnosis(SyncFindings.ask(db), List.of());
            case GROUPS -> new Diagnosis(GroupFindings.ask(db.queues()), List.of());
            case CONTENTION -> new Diagnosis(ContentionFindings.ask(db, leader), List.of());
            case RESTRICTIONS -> {
                RestrictionFindings checked = RestrictionFindings.ask(db, leader, reports);
                yield new Diagnosis(checked.notExamined(), checked.found());
            }
        };
    }

    /** Returns the grants without which members deny its requests. */
    public List<Grant> grants() {
        Grant jobs = Grant.of(Verb.READ, KeyRange.prefix("sync/"));
        return switch (this) {
            case TRANSACTIONS -> List.of(Grant.of(Verb.READ, KeyRange.prefix("tx/")));
            case SYNC -> List.of(jobs);
            case GROUPS -> List.of();
            case CONTENTION -> List.of(Grant.of(Verb.OBSERVE));
            case RESTRICTIONS -> List.of(Grant.of(Verb.OBSERVE), Grant.of(Verb.BACKUP), jobs);
        };
    }
}
