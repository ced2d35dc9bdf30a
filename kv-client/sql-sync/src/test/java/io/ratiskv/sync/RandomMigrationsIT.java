package io.ratiskv.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.testing.TestSeed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Applies random sequences of ordinary migrations, dumps and restores to two databases under the same writes, one of
 * them captured. The application must see the same results in both, and no restore may fail. Once the writes stop, the
 * copy must equal the source by plain SQL, or a job must be blocked with the cause and a remedy that works.
 *
 * <p>For a table set, both sides are migrated, and each migration is followed by writes, a wait for their position, and
 * the same comparison; see {@link MigratedSet}.
 *
 * <p>{@code -Dtests.seed} sets the first seed of the long forms, and {@code -Dmigrations.seeds} their number.
 */
final class RandomMigrationsIT {
    private static final String LOST_COLUMN = "no longer has the captured";
    private static final String REPLACED_TABLE = "has been replaced or rebuilt";
    private static final String EMPTY_AFTER_RESTORE = "has been restored, but table";

    private enum Event {
        RETYPE_COLUMN,
        RETYPE_KEY,
        ADD_COLUMN,
        REPLACE_COLUMN,
        RENAME_COLUMN,
        RENAME_KEY,
        CHANGE_ENUM,
        REWRITE,
        TRUNCATE,
        ROW_SECURITY,
        SWAP_TABLE,
        DUMP,
        RESTORE_SOURCE,
        RESTORE_TARGET,
        EMPTY_TARGET,
        ALTER_TARGET,
        RESTART
    }

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    private Random random;
    private MigratedShop shop;
    private List<LogicalDump> sourceDumps;
    private LogicalDump targetDump;
    private int names;

    @OnEachServer
    @SuppressWarnings("EnumOrdinal") // Any distribution of the events will do.
    void the_copy_stays_correct_through_a_short_sequence_of_migrations_and_restores(Engine engine) throws Exception {
        List<Event> events = new ArrayList<>(List.of(Event.RESTORE_SOURCE, Event.RESTORE_TARGET));
        // The three servers share the other events between them.
        Stream.of(Event.values())
                .filter(event ->
                        event.ordinal() % 3 == engine.ordinal() && !event.name().startsWith("RESTORE"))
                .forEach(events::add);
        run(engine, engine.ordinal() + 1, events);
    }

    @OnEachServer
    @Tag("soak")
    void the_copy_stays_correct_through_long_random_sequences_of_migrations_and_restores(Engine engine)
            throws Exception {
        long first = TestSeed.get();
        for (int i = 0; i < Integer.getInteger("migrations.seeds", 4); i++) {
            run(
                    engine,
                    first + i,
                    Stream.of(Event.values())
                            .flatMap(event -> Stream.of(event, event, event))
                            .toList());
            // Each run has its own pools, and the servers have a limit on connections.
            fixture.closeOpened();
        }
    }

    @OnEachDialect
    @SuppressWarnings("EnumOrdinal") // The dialects share the migrations; partitions fall to PostgreSQL.
    void a_wait_for_a_set_sees_every_write_through_a_short_sequence_of_migrations(Engine engine) throws Exception {
        runSet(
                engine,
                1,
                Stream.of(MigratedSet.Migration.values())
                        .filter(kind -> kind.ordinal() % 2 == (engine.isPostgres() ? 1 : 0)));
    }

    @OnEachServer
    @Tag("soak")
    void a_wait_for_a_set_sees_every_write_through_long_random_sequences_of_migrations(Engine engine) throws Exception {
        long first = TestSeed.get();
        for (int i = 0; i < Integer.getInteger("migrations.seeds", 1); i++) {
            runSet(
                    engine,
                    first + i,
                    Stream.of(MigratedSet.Migration.values()).flatMap(kind -> Stream.of(kind, kind, kind)));
            fixture.closeOpened();
        }
    }

    private void runSet(Engine engine, long seed, Stream<MigratedSet.Migration> unordered) {
        random = new Random(new Random(seed).nextLong());
        List<MigratedSet.Migration> migrations = new ArrayList<>(unordered.toList());
        Collections.shuffle(migrations, random);
        List<MigratedSet.Migration> history = new ArrayList<>();
        try {
            MigratedSet set = new MigratedSet(fixture, engine, random);
            set.check();
            for (MigratedSet.Migration migration : migrations) {
                history.add(migration);
                set.apply(migration);
                set.check();
            }
        } catch (Exception | AssertionError e) {
            throw new AssertionError("seed " + seed + " fails after " + history + ": " + e.getMessage(), e);
        }
    }

    private void run(Engine engine, long seed, List<Event> unordered) throws Exception {
        // The first numbers of neighboring seeds are alike.
        random = new Random(new Random(seed).nextLong());
        List<Event> events = new ArrayList<>(unordered);
        Collections.shuffle(events, random);
        List<Event> history = new ArrayList<>();
        try {
            shop = new MigratedShop(fixture, engine, random);
            shop.write(50);
            shop.settle();
            apply(Event.DUMP);
            for (Event event : events) {
                history.add(event);
                shop.write(4);
                apply(event);
                shop.write(4);
                if (random.nextBoolean()) {
                    shop.settle();
                }
            }
            shop.settle();
        } catch (Exception | AssertionError e) {
            throw new AssertionError("seed " + seed + " fails after " + history + ": " + e.getMessage(), e);
        }
    }

    private void apply(Event event) throws Exception {
        boolean isPostgres = shop.isPostgres();
        String integer = random.nextBoolean() ? "INT" : "BIGINT";
        String name = "v" + ++names;
        switch (event) {
            case RETYPE_COLUMN ->
                shop.migrate("ALTER TABLE items " + (isPostgres ? "ALTER n TYPE " : "MODIFY n ") + integer);
            case RETYPE_KEY ->
                shop.migrate(
                        isPostgres
                                ? "ALTER TABLE items ALTER id TYPE BIGINT"
                                : "ALTER TABLE items MODIFY id BIGINT AUTO_INCREMENT");
            case ADD_COLUMN -> {
                // A restore can take it away again.
                shop.allowDecision(LOST_COLUMN);
                shop.migrate(
                        "ALTER TABLE items ADD " + name + " INT DEFAULT 1",
                        "CREATE INDEX by_" + name + " ON items (" + name + ")");
            }
            case REPLACE_COLUMN -> {
                shop.allowDecision(LOST_COLUMN);
                shop.migrate(
                        "ALTER TABLE items ADD cents INT",
                        "UPDATE items SET cents = price + 100",
                        "ALTER TABLE items DROP price",
                        "ALTER TABLE items RENAME COLUMN cents TO price");
            }
            case RENAME_COLUMN -> {
                shop.settle();
                shop.migrate("ALTER TABLE items RENAME COLUMN note TO remark");
                shop.awaitBlocked("note");
                shop.migrate("ALTER TABLE items RENAME COLUMN remark TO note");
            }
            case RENAME_KEY -> {
                shop.renameKey("code");
                shop.renameKey("id");
            }
            case CHANGE_ENUM ->
                shop.migrate(
                        isPostgres
                                ? "ALTER TYPE stage RENAME VALUE '"
                                        + shop.source()
                                                .rows("SELECT enum_first(CAST(NULL AS stage))")
                                                .get(0)
                                        + "' TO '" + name + "'"
                                : "ALTER TABLE items MODIFY stage ENUM('new', 'paid', '" + name + "')");
            case REWRITE ->
                shop.migrate(
                        isPostgres
                                ? new String[] {"ALTER TABLE items ALTER price TYPE INT USING price + 1"}
                                : new String[] {
                                    "ALTER TABLE items MODIFY price DECIMAL(9, 1)",
                                    "UPDATE items SET price = price + 0.6",
                                    "ALTER TABLE items MODIFY price INT"
                                });
            case TRUNCATE -> {
                shop.migrate("TRUNCATE TABLE items");
                shop.write(30);
            }
            case SWAP_TABLE -> swapTable();
            case ROW_SECURITY -> hideRows();
            case DUMP -> {
                sourceDumps = shop.dump();
                targetDump = LogicalDump.of(shop.target(), random);
            }
            case RESTORE_SOURCE -> shop.restore(sourceDumps);
            case RESTORE_TARGET -> {
                shop.allowDecision(EMPTY_AFTER_RESTORE);
                shop.restore(shop.target(), targetDump);
            }
            case EMPTY_TARGET ->
                shop.target().execute(random.nextBoolean() ? "TRUNCATE TABLE copies" : "DELETE FROM copies");
            case ALTER_TARGET -> shop.target().execute("ALTER TABLE copies ADD own_" + name + " INT DEFAULT 0");
            case RESTART -> shop.restartJobs();
        }
    }

    /** Replaces the table with a filled copy, as the tools for online schema changes do. */
    private void swapTable() throws Exception {
        shop.allowDecision(REPLACED_TABLE);
        MigratedShop.awaitNextSecond(shop.source());
        shop.define(
                shop.isPostgres() ? "CREATE TABLE ghost (LIKE items INCLUDING ALL)" : "CREATE TABLE ghost LIKE items",
                "INSERT INTO ghost SELECT * FROM items",
                "ALTER TABLE items RENAME TO previous",
                "ALTER TABLE ghost RENAME TO items",
                "DROP TABLE previous");
        if (shop.isPostgres()) {
            shop.define("SELECT setval(pg_get_serial_sequence('items', 'id'), GREATEST(1, MAX(ABS(id)))) FROM items");
        }
        shop.grant();
    }

    private void hideRows() throws Exception {
        if (shop.isPostgres()) {
            shop.settle();
            List<String> before = shop.copy();
            shop.define(
                    "UPDATE items SET n = n; ALTER TABLE items ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY");
            shop.awaitBlocked("row-level security");
            assertThat(shop.copy()).isEqualTo(before);
            shop.migrate("ALTER TABLE items DISABLE ROW LEVEL SECURITY, NO FORCE ROW LEVEL SECURITY");
        }
    }
}
