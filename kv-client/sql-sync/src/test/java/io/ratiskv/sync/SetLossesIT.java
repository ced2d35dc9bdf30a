package io.ratiskv.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.sync.internal.state.JobKeys;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Who decides that a copy continues without a table or column that its set has lost. */
final class SetLossesIT {
    private static final String[] MIGRATION = {"DROP TABLE items", "ALTER TABLE orders RENAME total TO amount"};

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @Test
    void the_decision_for_a_capture_freezes_no_other_copy() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.commit(MIGRATION);

        set.sync.resume(set.captureSet(), TableSync.RowsInDoubt.SEND);
        assertThat(set.rejection()).contains("items no longer exists", "[total]");
        assertThat(set.sync.followersOf(set.captureSet())).containsExactly(set.target.name());

        set.sync.resume(set.followSet(), TableSync.RowsInDoubt.DISCARD);
        assertFrozen(set);

        set.commit(SyncedSet.SHOP[2]);
        assertThat(set.rejection()).contains("--take-over items");
    }

    @Test
    void a_follower_decides_without_its_capture_and_again_for_the_next_loss() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.commit(MIGRATION);
        set.relay();
        set.sync.resume(set.followSet(), TableSync.RowsInDoubt.DISCARD);
        assertFrozen(set);

        set.commit("ALTER TABLE orders RENAME amount TO total", "UPDATE orders SET total = 8");
        set.copy().assertEqual(List.of("orders"));
        set.commit(MIGRATION[1]);

        assertThat(set.rejection()).contains("[total]").doesNotContain("items");
    }

    @Test
    void a_decision_outlasts_a_follower_that_starts_at_an_earlier_marker() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.commit(MIGRATION);
        set.resume();

        set.following(same -> same).follower().step();

        assertFrozen(set);
    }

    @Test
    void a_decision_of_release_0_5_stays_valid() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.commit(MIGRATION);
        set.sync.resume(set.captureSet(), TableSync.RowsInDoubt.SEND);

        assertFrozen(upgraded(set));
    }

    @Test
    void a_loss_that_release_0_5_has_left_undecided_stays_so() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.commit(MIGRATION);
        String problem = upgraded(set).rejection();

        set.sync.resume(set.captureSet(), TableSync.RowsInDoubt.SEND);

        assertThat(set.following(same -> same).rejection()).isEqualTo(problem);
    }

    @Test
    void an_exclusion_freezes_only_the_copies_that_are_defined_with_the_capture() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.capturing(capture -> capture.exclude("items").excludeColumns("orders", "total"));
        assertThat(set.rejection()).contains("items", "[total]");

        try (TableSync both = TableSync.of(fixture.db(), List.of(set.captureSet()))) {

            both.repair(set.followSet(), compared -> {});
        }

        assertFrozen(set);
    }

    /** Starts a follower on the record that release 0.5 would have written. */
    private SyncedSet upgraded(SyncedSet set) {
        String key = JobKeys.tablesKey(set.target.name());
        String tables = fixture.db().get(key).orElseThrow().valueText();
        fixture.db().put(key, tables.replaceAll("\"columns\":\\[.*?],|\"(folder|origin)\":\".*?\",", ""));
        return set.following(same -> same);
    }

    private static void assertFrozen(SyncedSet set) throws SQLException {
        set.copyAfterMigration();
        assertThat(List.of(
                        set.follower().notes(),
                        set.sync.verify(set.followSet(), compared -> {}).notes()))
                .allSatisfy(notes -> assertThat(notes.get(0)).contains("frozen").endsWith("items, orders.total"));
        assertThat(set.target.count("items")).isEqualTo(3);
    }
}
