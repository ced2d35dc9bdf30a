package io.ratiskv.applications;

import static io.ratiskv.applications.TransactionProgram.INDEPENDENT;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.springframework.orm.jpa.EntityManagerFactoryUtils.getTransactionalEntityManager;

import io.ratiskv.applications.ManagerComparisonIT.Difference;
import io.ratiskv.applications.ProgramApplication.Account;
import io.ratiskv.applications.ProgramApplication.Accounts;
import io.ratiskv.applications.ProgramApplication.Event;
import io.ratiskv.applications.ProgramApplication.LedgerMapper;
import io.ratiskv.applications.ProgramApplication.Methods;
import io.ratiskv.applications.ProgramApplication.Payment;
import io.ratiskv.applications.ProgramApplication.Payments;
import io.ratiskv.applications.ProgramApplication.ReadOnlyClass;
import io.ratiskv.applications.ProgramApplication.Row;
import io.ratiskv.applications.ProgramApplication.Rows;
import io.ratiskv.applications.ProgramApplication.Wallet;
import io.ratiskv.applications.ProgramApplication.WalletMapper;
import io.ratiskv.applications.ProgramApplication.Wallets;
import io.ratiskv.applications.TransactionProgram.Act;
import io.ratiskv.applications.TransactionProgram.Action;
import io.ratiskv.applications.TransactionProgram.Call;
import io.ratiskv.applications.TransactionProgram.Kind;
import io.ratiskv.applications.TransactionProgram.Step;
import io.ratiskv.applications.TransactionProgram.Table;
import jakarta.persistence.CacheRetrieveMode;
import jakarta.persistence.CacheStoreMode;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ibatis.session.SqlSessionFactory;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.jspecify.annotations.Nullable;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs a {@link TransactionProgram} in a {@link ProgramApplication}, and records what the application can observe. */
final class ProgramRunner {
    /** Begins the source of a fact that contradicts the table. */
    static final String STALE = "stale ";

    /** No program changes the rows with this id and code. They also separate InnoDB's gap locks of the two ranges. */
    private static final int FENCE = INDEPENDENT - 1;

    private static final String MARKED = "marked for rollback";
    private static final List<String> TABLES = List.of("account", "payment", "wallet", "ledger", "tag");
    private static final List<Integer> STORED = List.of(1, 2, FENCE, INDEPENDENT + 1, INDEPENDENT + 2);

    private final ApplicationContext context;
    private final JdbcTemplate outside;
    private final JdbcTemplate sql;
    private final Optional<SessionFactory> hibernate;
    private final SqlSessionTemplate mybatis;
    private final Methods methods;
    private final ReadOnlyClass readOnly;
    private final Map<Table, Rows<?>> repositories;

    /** What a table or a cache says about the row with an id. */
    record Fact(String source, int id, String value) {
        @Override
        public String toString() {
            return source + " " + id + ": " + value;
        }
    }

    /** How a step has ended: with a value, or with the class of an exception. */
    record Ending(
            Step step, String result, @Nullable RuntimeException thrown, boolean isReadOnly, boolean isSuspended) {
        /** Whether a method rolls back that would be a part of a transaction around the program. */
        boolean rollsBack() {
            return !isSuspended
                    && (step instanceof Call call
                            ? thrown != null && !call.kind().suspends()
                            : result.equals(MARKED));
        }

        @Override
        public String toString() {
            return (step instanceof Call call ? call.kind() : step) + ": " + result;
        }
    }

    static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** @param outside a connection to the application's database that takes part in no transaction */
    ProgramRunner(ApplicationContext context, JdbcTemplate outside) {
        this.context = context;
        this.outside = outside;
        this.sql = context.getBean(JdbcTemplate.class);
        this.hibernate = context.getBeanProvider(EntityManagerFactory.class).stream()
                .findAny()
                .map(factory -> factory.unwrap(SessionFactory.class));
        this.mybatis = new SqlSessionTemplate(context.getBean(SqlSessionFactory.class));
        this.methods = context.getBean(Methods.class);
        this.readOnly = context.getBean(ReadOnlyClass.class);
        this.repositories = hibernate.isEmpty()
                ? Map.of()
                : Map.of(
                        Table.ACCOUNT, context.getBean(Accounts.class),
                        Table.PAYMENT, context.getBean(Payments.class),
                        Table.WALLET, context.getBean(Wallets.class));
    }

    static void createTables(JdbcTemplate database) {
        for (String table : TABLES) {
            database.execute("CREATE TABLE program_" + table + " (id int, amount int, code int, version int, "
                    + (table.equals("tag") ? "PRIMARY KEY (id, amount))" : "PRIMARY KEY (id), UNIQUE (code))"));
            fill(database, table);
        }
    }

    private static void fill(JdbcTemplate database, String table) {
        database.execute("INSERT INTO program_" + table + " VALUES "
                + STORED.stream().map(id -> "(" + id + ", 100, " + id + ", 0)").collect(joining(", ")));
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    List<Fact> storedRows() {
        return outside.query(
                TABLES.stream()
                                .map(table -> "SELECT '" + table + "', id, amount, code, version FROM program_" + table)
                                .collect(joining(" UNION ALL "))
                        + " ORDER BY 1, 2, 3",
                (row, number) -> new Fact(
                        row.getString(1),
                        row.getInt(2),
                        row.getInt(3) + ", code " + row.getInt(4) + ", version " + row.getInt(5)));
    }

    /** Returns the stored rows, and each cache's answer about a row of the program that contradicts them. */
    List<Fact> facts(TransactionProgram program) {
        List<Fact> stored = storedRows();
        List<Fact> facts = new ArrayList<>(stored);
        for (Fact cached : readThroughCaches(program.acts())) {
            String table = cached.source().substring(cached.source().lastIndexOf(' ') + 1);
            boolean isWhole = cached.source().equals("entity account");
            List<String> right = stored.stream()
                    .filter(row -> row.source().equals(table) && row.id() == cached.id())
                    .map(row -> isWhole
                            ? row.value()
                            : row.value().substring(0, row.value().indexOf(',')))
                    .toList();
            if (!right.toString().equals(cached.value())) {
                facts.add(new Fact(STALE + cached.source(), cached.id(), cached.value()));
            }
        }
        return facts;
    }

    private List<Fact> readThroughCaches(Stream<Act> acts) {
        List<Fact> facts = new ArrayList<>();
        for (Act row : acts.map(act -> new Act(Action.FIND_BY_ID, act.table(), act.id()))
                .distinct()
                .filter(act -> hibernate.isPresent() || act.table() == Table.LEDGER)
                .toList()) {
            int id = row.id();
            BiConsumer<String, Stream<?>> read = (source, values) ->
                    facts.add(new Fact(source, id, values.toList().toString()));
            try (EntityManager entities =
                    hibernate.map(SessionFactory::openSession).orElse(null)) {
                switch (row.table()) {
                    case ACCOUNT -> {
                        Optional<Account> account =
                                Optional.ofNullable(requireNonNull(entities).find(Account.class, id));
                        read.accept(
                                "entity account",
                                account.stream()
                                        .map(it -> it.amount + ", code " + it.code + ", version " + it.version));
                        read.accept(
                                "collection tag",
                                account.stream().flatMap(it -> it.tags.stream()).sorted());
                        read.accept(
                                "query of account",
                                Stream.ofNullable(rows(Table.ACCOUNT).cachedAmount(id)));
                    }
                    case PAYMENT -> {
                        read.accept(
                                "entity payment",
                                Stream.ofNullable(requireNonNull(entities).find(Payment.class, id))
                                        .map(it -> it.amount));
                        read.accept(
                                "query of payment",
                                Stream.ofNullable(rows(Table.PAYMENT).cachedAmount(id)));
                    }
                    case LEDGER -> read.accept("mapper of ledger", Stream.ofNullable(ledger().amount(id)));
                    case WALLET -> {}
                }
            }
        }
        return facts;
    }

    /** Restores the tables whose rows differ, and empties the caches. */
    void restore(List<Fact> initial, List<Fact> now) {
        for (String table : TABLES) {
            Function<List<Fact>, List<Fact>> rows = facts ->
                    facts.stream().filter(fact -> fact.source().equals(table)).toList();
            if (!rows.apply(initial).equals(rows.apply(now))) {
                outside.execute("DELETE FROM program_" + table);
                fill(outside, table);
            }
        }
        hibernate.ifPresent(factory -> factory.getCache().evictAllRegions());
        mybatis.getConfiguration().getCache(LedgerMapper.class.getName()).clear();
    }

    /** @param imitatesGlobal whether a program without a transaction makes the steps that a global one would make */
    Execution prepare(TransactionProgram program, boolean imitatesGlobal) {
        if (program.isWarm()) {
            // A cached absence would rightly outlast an insert by JDBC.
            readThroughCaches(program.acts().filter(act -> act.action() != Action.JDBC_INSERT_AND_CACHED_SELECT));
        }
        return new Execution(imitatesGlobal);
    }

    @SuppressWarnings("unchecked") // Each repository gets only the entities of its table.
    private Rows<Row> rows(Table table) {
        return (Rows<Row>) requireNonNull(repositories.get(table));
    }

    private LedgerMapper ledger() {
        return mybatis.getMapper(LedgerMapper.class);
    }

    private static String show(@Nullable Row row) {
        return row == null ? "none" : row.amount + (row instanceof Account account ? " v" + account.version : "");
    }

    private static String tags(Row account) {
        return " tags " + new TreeSet<>(((Account) account).tags);
    }

    /** One run of a program. */
    final class Execution {
        final List<Ending> trace = new ArrayList<>();

        /** What the listeners have seen after the end of a transaction. */
        final List<Fact> told = new CopyOnWriteArrayList<>();

        final Set<Difference> imitated = EnumSet.noneOf(Difference.class);

        private final boolean imitatesGlobal;
        private final Map<String, Optional<Row>> held = new HashMap<>();
        private int depth;
        private boolean isSuspended;

        private Execution(boolean imitatesGlobal) {
            this.imitatesGlobal = imitatesGlobal;
        }

        void run(List<Step> steps) {
            for (Step step : steps) {
                boolean isReadOnly = TransactionSynchronizationManager.isCurrentTransactionReadOnly();
                try {
                    Object result = step instanceof Call call ? done(() -> call(call)) : act((Act) step);
                    trace.add(new Ending(step, String.valueOf(result), null, isReadOnly, isSuspended));
                } catch (RuntimeException e) {
                    trace.add(new Ending(step, e.getClass().getSimpleName(), e, isReadOnly, isSuspended));
                    if (!(step instanceof Call call && call.isCaught())) {
                        throw e;
                    }
                }
            }
        }

        private void call(Call call) {
            Runnable body = () -> {
                if (TransactionSynchronizationManager.isCurrentTransactionReadOnly() && flushes(call)) {
                    checkEntitiesForChanges();
                }
                run(call.body());
            };
            boolean joins = call.kind() == Kind.SUPPORTS && imitates(Difference.SUPPORTS);
            depth++;
            isSuspended |= call.kind().suspends();
            try {
                switch (joins ? Kind.TRANSACTIONAL : call.kind()) {
                    case TRANSACTIONAL -> methods.transactional(body);
                    case IN_READ_ONLY_CLASS -> readOnly.query(body);
                    case NESTED -> methods.nested(body);
                    case SAVEPOINT -> methods.withSavepoint(body);
                    case REPEATABLE_READ -> methods.repeatableRead(body);
                    case SUPPORTS -> methods.supports(body);
                    case REQUIRES_NEW -> methods.requiresNew(body);
                    case NOT_SUPPORTED -> methods.notSupported(body);
                }
            } finally {
                depth--;
                isSuspended &= !call.kind().suspends();
            }
        }

        private static boolean flushes(Call call) {
            return TransactionProgram.acts(call.body()).anyMatch(act -> act.action() == Action.FLUSH);
        }

        /** Boot's manager turns that off in a read-only transaction. */
        private void checkEntitiesForChanges() {
            Session session = entities().unwrap(Session.class);
            if (session.isDefaultReadOnly()) {
                session.setDefaultReadOnly(false);
                imitated.add(Difference.READ_ONLY_FLUSH);
            }
        }

        /** Hibernate evicts the entities of a bulk update only after the transaction. */
        private void bypassCache() {
            entities().setProperty("jakarta.persistence.cache.storeMode", CacheStoreMode.BYPASS);
            entities().setProperty("jakarta.persistence.cache.retrieveMode", CacheRetrieveMode.BYPASS);
            imitated.add(Difference.BULK_UPDATE);
        }

        private EntityManager entities() {
            return requireNonNull(getTransactionalEntityManager(context.getBean(EntityManagerFactory.class)));
        }

        private boolean imitates(Difference difference) {
            if (imitatesGlobal && depth == 0) {
                imitated.add(difference);
                return true;
            }
            return false;
        }

        private @Nullable Object act(Act act) {
            int id = act.id();
            String table = "program_" + act.table().name().toLowerCase(Locale.ROOT);
            String select = "SELECT amount FROM " + table + " WHERE id = " + id;
            String update = "UPDATE " + table + " SET amount = amount + 10";
            return switch (act.action()) {
                case FIND_BY_ID -> hold(act, rows(act.table()).findById(id).orElse(null));
                case QUERY_METHOD -> hold(act, rows(act.table()).queryRowById(id));
                case CACHED_QUERY -> rows(act.table()).cachedAmount(id);
                case CHANGE -> with(act, row -> row.amount++);
                case CHANGE_AND_SAVE ->
                    with(act, row -> {
                        row.amount += 2;
                        return hold(act, rows(act.table()).save(row));
                    });
                case CHANGE_TO_DUPLICATE_KEY -> with(act, row -> row.code = FENCE);
                case SAVE_NEW -> hold(act, rows(act.table()).save(create(act)));
                case DELETE -> with(act, row -> done(() -> rows(act.table()).delete(row)));
                case FLUSH -> done(rows(act.table())::flush);
                case BULK_UPDATE -> {
                    int count = rows(act.table()).raise(id);
                    if (act.table() != Table.WALLET && TransactionSynchronizationManager.isActualTransactionActive()) {
                        bypassCache();
                    }
                    yield count;
                }
                case READ_LAZY -> with(act, ProgramRunner::tags);
                case CHANGE_LAZY -> with(act, row -> ((Account) row).tags.add(trace.size()));
                case JDBC_SELECT -> sql.queryForList(select, Integer.class);
                case JDBC_UPDATE -> sql.update(update + " WHERE id = " + id);
                case JDBC_UPDATE_VERSION -> sql.update(update + ", version = version + 1 WHERE id = " + id);
                case JDBC_DUPLICATE_KEY -> sql.update("INSERT INTO " + table + " VALUES (?, 7, ?, 0)", id, FENCE);
                case MYBATIS_SELECT -> mybatis.getMapper(WalletMapper.class).amount(id);
                case MYBATIS_UPDATE -> mybatis.getMapper(WalletMapper.class).raise(id);
                case CACHED_SELECT -> ledger().amount(id);
                case CACHED_UPDATE -> ledger().raise(id);
                case JDBC_INSERT_AND_CACHED_SELECT -> {
                    if (sql.queryForList(select).isEmpty()) {
                        sql.update("INSERT INTO " + table + " VALUES (?, 7, ?, 0)", id, id);
                    }
                    yield ledger().amount(id);
                }
                case PUBLISH -> publish(act, () -> {}, () -> "");
                case CHANGE_BEFORE_COMMIT -> with(act, row -> publish(act, () -> row.amount += 4, () -> ""));
                case FIND_AFTER_COMMIT ->
                    publish(
                            act,
                            () -> {},
                            () -> show(rows(act.table()).findById(id).orElse(null)));
                case READ_LAZY_AFTER_COMMIT -> with(act, row -> publish(act, () -> {}, () -> tags(row)));
                case WRITE_AFTER_COMMIT ->
                    publish(
                            act,
                            () -> {},
                            () -> done(() ->
                                    methods.requiresNew(() -> rows(act.table()).raise(id))));
                case THROW_BEFORE_COMMIT -> publish(act, ProgramRunner::fail, () -> "");
                case SET_ROLLBACK_ONLY -> {
                    // Spring has this status only inside @Transactional.
                    if (depth == 0) {
                        yield "skipped";
                    }
                    TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
                    yield MARKED;
                }
                case THROW -> throw new Failure();
            };
        }

        private String hold(Act act, @Nullable Row row) {
            held.put(act.table() + " " + act.id(), Optional.ofNullable(row));
            return show(row);
        }

        private Object with(Act act, Function<Row, Object> action) {
            String key = act.table() + " " + act.id();
            if (held.getOrDefault(key, Optional.empty()).isEmpty()) {
                hold(act, rows(act.table()).queryRowById(act.id()));
            }
            return requireNonNull(held.get(key)).map(action).orElse("none");
        }

        private String publish(Act act, Runnable beforeCommit, Supplier<String> afterCommit) {
            Event event = new Event(
                    beforeCommit,
                    () -> told.add(new Fact("committed " + act.action(), act.id(), attempt(afterCommit))),
                    () -> told.add(new Fact("rolled back " + act.action(), act.id(), "")));
            if (imitates(Difference.EVENT)) {
                methods.transactional(() -> context.publishEvent(event));
            } else {
                context.publishEvent(event);
            }
            return "published";
        }
    }

    /** Spring would only log the exception of a listener. */
    private static String attempt(Supplier<String> listener) {
        try {
            return listener.get();
        } catch (RuntimeException e) {
            return e.getClass().getSimpleName();
        }
    }

    private static void fail() {
        throw new Failure();
    }

    private static String done(Runnable action) {
        action.run();
        return "done";
    }

    private static Row create(Act act) {
        Row row = act.table() == Table.ACCOUNT
                ? new Account()
                : act.table() == Table.PAYMENT ? new Payment() : new Wallet();
        row.id = act.id();
        row.code = act.id();
        row.amount = 50;
        return row;
    }
}
