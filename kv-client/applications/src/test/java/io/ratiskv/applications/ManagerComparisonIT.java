package io.ratiskv.applications;

import static io.ratiskv.applications.ProgramRunner.STALE;
import static io.ratiskv.applications.TransactionProgram.INDEPENDENT;
import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import io.ratiskv.applications.ProgramApplication.GlobalInReadOnlyClass;
import io.ratiskv.applications.ProgramApplication.GlobalMethods;
import io.ratiskv.applications.ProgramApplication.Methods;
import io.ratiskv.applications.ProgramRunner.Ending;
import io.ratiskv.applications.ProgramRunner.Execution;
import io.ratiskv.applications.ProgramRunner.Fact;
import io.ratiskv.applications.ProgramRunner.Failure;
import io.ratiskv.applications.TransactionProgram.Act;
import io.ratiskv.applications.TransactionProgram.Action;
import io.ratiskv.testing.TestSeed;
import io.ratiskv.testing.database.DatabaseServer;
import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.JtaTransactions;
import io.ratiskv.transactions.NotPreparableException;
import io.ratiskv.transactions.RolledBackException;
import io.ratiskv.transactions.TransactionHeaders;
import io.ratiskv.transactions.Transactions;
import jakarta.servlet.Filter;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.LazyInitializationException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.ApplicationContextFactory;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.mock.web.MockServletContext;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.InvalidIsolationLevelException;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.web.context.support.GenericWebApplicationContext;

/**
 * Runs generated programs on Spring Boot's own transaction manager and on the starter's, in each {@link Form}, with a
 * commit and with a rollback. Results, exceptions, rows and caches must be the same, apart from a {@link Difference}.
 * The system properties {@code programs} and {@code seed} select the programs; a failure prints the simplest program
 * that still fails.
 */
@Tag("shortened")
class ManagerComparisonIT extends SharedCluster {

    private final List<AutoCloseable> started = new ArrayList<>();

    /** How the starter's application runs a program. */
    private enum Form {
        WITHOUT_TRANSACTION,
        TRANSACTIONAL,
        ROOT,
        ROOT_IN_READ_ONLY_CLASS,
        CALLED,
        /** The root calls it, and then a service that calls a third one and may fail afterwards. */
        FIRST_IN_CHAIN,
        /** As before, but it is the third one. */
        LAST_IN_CHAIN,
        BLOCK,
        CALLED_WITHOUT_ANNOTATION;

        boolean isGlobal() {
            return compareTo(ROOT) >= 0;
        }

        /** Whether the rollback comes after the program has returned, which has no equivalent on Boot's manager. */
        boolean isDecidedLater() {
            return compareTo(CALLED) >= 0;
        }

        /** Whether Spring knows of no transaction around the program, although there is a global one. */
        boolean isUnannotated() {
            return compareTo(BLOCK) >= 0;
        }
    }

    /** The permitted differences. The manual has a row for each. */
    enum Difference {
        READ_ONLY_FLUSH("any | an explicit `flush` in a read-only method | skips changed entities | is an SQL write"),
        READ_ONLY_SAVEPOINT("local | a savepoint in a read-only method | fails with MySQL's driver | may work"),
        CACHED_MAPPER("global | a write through a MyBatis mapper with a cache | works | is refused"),
        SAVEPOINT("global | `NESTED` or a savepoint | works, except in a transaction with JPA | is refused"),
        ISOLATION("global | an inner method with another isolation level | ignores the level | may be refused"),
        BULK_UPDATE("global | a read after a bulk update | may return the cached entity | may return the updated row"),
        ROLLBACK_EXCEPTION("global | a commit that rolls back | `UnexpectedRollbackException` | `RolledBackException`"),
        INNER_ROLLBACK("unannotated | a method that rolls back | rolls back alone | rolls back the whole transaction"),
        SUPPORTS("unannotated | a method with the propagation `SUPPORTS` | has no transaction | joins, as `REQUIRED`"),
        EVENT("unannotated | an event outside a method, for a transactional listener | is dropped | is delivered"),
        READ_ONLY("unannotated | an SQL write in a read-only method | fails | takes part"),
        LAZY_OUTSIDE("unannotated | lazy loading outside the method that read the entity | fails | may work");

        private final String row;

        Difference(String row) {
            this.row = row;
        }
    }

    /** @param rollsBack whether an exception follows the program or, in a called service, the caller rolls back */
    private record Variant(Form form, boolean rollsBack) {
        /** Boot's application runs a {@code BLOCK} without a transaction, and imitates two of its differences. */
        Variant onBoot() {
            if (form.isUnannotated()) {
                return new Variant(Form.BLOCK, false);
            }
            return form.isGlobal() ? new Variant(Form.TRANSACTIONAL, rollsBack && !form.isDecidedLater()) : this;
        }

        @Override
        public String toString() {
            return form + (rollsBack ? " with a rollback" : "");
        }
    }

    private record Result(Execution execution, @Nullable RuntimeException thrown, List<Fact> facts) {
        String ending() {
            return thrown == null ? "returned" : thrown.getClass().getSimpleName();
        }

        @Override
        public String toString() {
            return execution.trace + ", " + ending() + ", listeners " + execution.told
                    + (thrown == null
                            ? ""
                            : ", " + thrown.toString().lines().findFirst().orElseThrow());
        }
    }

    /** Compares the two results of a program. */
    private record Verdict(Variant variant, Result boot, Result starter, List<Fact> initial, Set<Difference> used) {
        /** Returns the first difference that is not permitted. */
        Optional<String> fault() {
            used.addAll(boot.execution().imitated);
            if (!variant.form().isGlobal()) {
                used.remove(Difference.BULK_UPDATE);
            }
            List<Ending> expected = boot.execution().trace;
            List<Ending> actual = starter.execution().trace;
            boolean hasFailed = false;
            for (int i = 0; i < Math.min(expected.size(), actual.size()); i++) {
                Ending right = expected.get(i);
                Ending found = actual.get(i);
                if (!(right.step().equals(found.step()) && right.result().equals(found.result()))
                        && !isRollbackException(right.thrown(), found.thrown())) {
                    return departure(right, found, hasFailed);
                }
                hasFailed |= found.rollsBack();
            }
            boolean isDoomed = variant.form().isUnannotated() && hasFailed && boot.thrown() == null;
            if (isDoomed && starter.thrown() instanceof RolledBackException) {
                used.add(Difference.INNER_ROLLBACK);
            } else if (!boot.ending().equals(starter.ending())
                    && !isRollbackException(boot.thrown(), starter.thrown())) {
                return Optional.of("the endings differ");
            }
            Optional<String> remains = variant.form().isGlobal() && isRolledBack() ? remains() : Optional.empty();
            if (variant.form().isDecidedLater() && isRolledBack()) {
                return remains.or(() -> compare(boot.facts(), starter.facts(), Verdict::isIndependent));
            }
            return remains.or(() -> compare(boot.facts(), starter.facts(), fact -> true))
                    .or(this::compareListeners);
        }

        /** After a permitted difference in a step, Boot's result says nothing about the later steps. */
        private Optional<String> departure(Ending right, Ending found, boolean hasFailed) {
            boolean isUnannotated = variant.form().isUnannotated();
            boolean failsOnlyOnBoot = right.thrown() != null && found.thrown() == null;
            if (variant.form().isGlobal() && isRefusal(found) && isRolledBack()) {
                used.add(Difference.CACHED_MAPPER);
            } else if (variant.form().isGlobal() && found.thrown() instanceof NestedTransactionNotSupportedException) {
                used.add(Difference.SAVEPOINT);
            } else if (variant.form().isGlobal() && found.thrown() instanceof InvalidIsolationLevelException) {
                used.add(Difference.ISOLATION);
            } else if (isReadOnlySavepoint(right)) {
                used.add(Difference.READ_ONLY_SAVEPOINT);
            } else if (isUnannotated && failsOnlyOnBoot && right.thrown() instanceof LazyInitializationException) {
                used.add(Difference.LAZY_OUTSIDE);
            } else if (isUnannotated && failsOnlyOnBoot && right.isReadOnly()) {
                used.add(Difference.READ_ONLY);
            } else if (hasFailed && isUnannotated && isRolledBack()) {
                used.add(Difference.INNER_ROLLBACK);
            } else {
                return Optional.of("a step differs, " + right + " and " + found);
            }
            return isRolledBack() ? remains() : Optional.empty();
        }

        private static boolean isReadOnlySavepoint(Ending ending) {
            return ending.thrown() instanceof CannotCreateTransactionException refused
                    && String.valueOf(refused.getCause()).contains("Connection is read-only");
        }

        private static boolean isRefusal(Ending ending) {
            return ending.step() instanceof Act act
                    && act.action() == Action.CACHED_UPDATE
                    && Stream.<Throwable>iterate(ending.thrown(), Objects::nonNull, Throwable::getCause)
                            .anyMatch(NotPreparableException.class::isInstance);
        }

        private boolean isRollbackException(@Nullable Exception onBoot, @Nullable Exception onStarter) {
            boolean is = variant.form().isGlobal()
                    && onBoot instanceof UnexpectedRollbackException
                    && onStarter instanceof RolledBackException;
            if (is) {
                used.add(Difference.ROLLBACK_EXCEPTION);
            }
            return is;
        }

        private boolean isRolledBack() {
            return variant.form() != Form.WITHOUT_TRANSACTION && (variant.rollsBack() || starter.thrown() != null);
        }

        private Optional<String> remains() {
            return compare(initial, starter.facts(), fact -> !isIndependent(fact))
                    .or(() -> compare(
                            List.of(),
                            starter.execution().told,
                            fact -> !isIndependent(fact) && fact.source().startsWith("committed")))
                    .map(fault -> "after the rollback, " + fault);
        }

        private Optional<String> compareListeners() {
            return told(boot).equals(told(starter)) ? Optional.empty() : Optional.of("the listeners differ");
        }

        /** An independent transaction ends before a global one, but after an earlier method on Boot's manager. */
        private static List<Fact> told(Result result) {
            return result.execution().told.stream()
                    .sorted(Comparator.comparing(Verdict::isIndependent))
                    .toList();
        }

        private static boolean isIndependent(Fact fact) {
            return fact.id() >= INDEPENDENT;
        }

        /** A cache may be right where it is stale on Boot's manager, as that of MyBatis is after a failed commit. */
        private static Optional<String> compare(List<Fact> expected, List<Fact> actual, Predicate<Fact> counts) {
            List<Fact> missing = expected.stream()
                    .filter(counts.and(
                            fact -> !actual.contains(fact) && !fact.source().startsWith(STALE)))
                    .toList();
            List<Fact> wrong = actual.stream()
                    .filter(counts.and(fact -> !expected.contains(fact)))
                    .toList();
            return missing.isEmpty() && wrong.isEmpty()
                    ? Optional.empty()
                    : Optional.of("expected " + missing + ", but found " + wrong);
        }
    }

    @AfterEach
    void stop() throws Exception {
        while (!started.isEmpty()) {
            started.remove(started.size() - 1).close();
        }
    }

    @Test
    void the_manual_lists_the_permitted_differences() throws IOException {
        List<String> manual = Files.readAllLines(Path.of("../../docs/reference/spring.md"));

        assertThat(manual.stream()
                        .dropWhile(line -> !line.equals("### Differences from Spring Boot's manager"))
                        .dropWhile(line -> !line.startsWith("|---"))
                        .skip(1)
                        .takeWhile(line -> line.startsWith("|")))
                .containsExactlyElementsOf(Stream.of(Difference.values())
                        .map(difference -> "| " + difference.row + " |")
                        .toList());
    }

    @ParameterizedTest
    @MethodSource(Engine.SELECTED)
    void programs_behave_as_on_the_manager_of_spring_boot(Engine engine) throws Exception {
        DatabaseServer database = engine.start();
        started.add(database);
        compareAll(engine, database, false);
        compareAll(engine, database, true);
    }

    private void compareAll(Engine engine, DatabaseServer database, boolean usesJpa) throws Exception {
        int programs = Integer.getInteger("programs", TestSeed.tries(20));
        long first = Long.getLong("seed", TestSeed.get());
        Comparison comparison = new Comparison(engine, database, usesJpa);
        Map<Difference, Integer> differences = new EnumMap<>(Difference.class);
        int runs = 0;
        int changed = 0;
        for (long seed = first; seed < first + programs; seed++) {
            TransactionProgram program = TransactionProgram.generate(seed, usesJpa);
            Map<Variant, Result> onBoot = new HashMap<>();
            for (Variant variant : variants(seed, usesJpa)) {
                Verdict verdict = comparison.compare(program, variant, onBoot);
                if (verdict.fault().isPresent()) {
                    fail("seed " + seed + ", " + variant + ": " + comparison.shrink(program, verdict));
                }
                verdict.used().forEach(difference -> differences.merge(difference, 1, Integer::sum));
                runs++;
                changed += verdict.starter().facts().equals(verdict.initial()) ? 0 : 1;
            }
        }
        System.out.printf(
                "%s, %d programs from seed %d: %d runs, of which %d changed rows; permitted differences: %s%n",
                engine + (usesJpa ? " with JPA" : ""), programs, first, runs, changed, differences);
        assertThat(differences.getOrDefault(Difference.CACHED_MAPPER, 0))
                .as("refused runs")
                .isLessThan(runs / 8);
        assertThat(changed).as("runs that changed rows").isGreaterThan(runs / 8);
    }

    /** The auto-configurations of the other tests' libraries, which would only slow the start. */
    private static String unused(boolean usesJpa) {
        String used = "aop|context|dao|jdbc|transaction" + (usesJpa ? "|jpa|hibernate" : "");
        return ImportCandidates.load(AutoConfiguration.class, ManagerComparisonIT.class.getClassLoader())
                .getCandidates()
                .stream()
                .filter(name -> !name.matches(".*(ratiskv|\\.(" + used + ")\\.).*"))
                .collect(Collectors.joining(","));
    }

    /** The two roots take turns, as do the two chains. Most programs without JPA have savepoints, so they run locally. */
    private static List<Variant> variants(long seed, boolean usesJpa) {
        return Stream.of(Form.values())
                .filter(form -> usesJpa || !form.isGlobal())
                .filter(form -> form != (seed % 2 == 0 ? Form.FIRST_IN_CHAIN : Form.LAST_IN_CHAIN))
                .filter(form -> form != (seed % 2 == 0 ? Form.ROOT : Form.ROOT_IN_READ_ONLY_CLASS))
                .flatMap(form -> Stream.of(new Variant(form, false), new Variant(form, true)))
                .filter(variant -> variant.form() != Form.WITHOUT_TRANSACTION || !variant.rollsBack())
                .toList();
    }

    /** The two applications, which take turns in one database, and a service that calls the starter's. */
    private final class Comparison {
        private final Engine engine;
        private final JdbcTemplate server;
        private final ProgramRunner boot;
        private final ProgramRunner starter;
        private final Filter filter;
        private final Transactions caller;
        private final Transactions middle;
        private final Transactions billing;
        private final JdbcTemplate bills;
        private final boolean usesJpa;
        private final List<Fact> initial;

        Comparison(Engine engine, DatabaseServer database, boolean usesJpa) throws Exception {
            this.engine = engine;
            this.usesJpa = usesJpa;
            String name = engine.name().toLowerCase(Locale.ROOT) + (usesJpa ? "jpa" : "jdbc");
            String url = engine.createDatabase(database, name);
            SingleConnectionDataSource connection = new SingleConnectionDataSource(url, true);
            started.add(connection::destroy);
            server = new JdbcTemplate(connection);
            ProgramRunner.createTables(server);
            boot = new ProgramRunner(start(url, List.of(ProgramApplication.class)), server);
            ConfigurableApplicationContext context = start(
                    url,
                    List.of(ProgramApplication.class, GlobalMethods.class, GlobalInReadOnlyClass.class),
                    "--ratis-kv.transactions.group=test",
                    "--ratis-kv.transactions.join=true",
                    "--ratis-kv.transactions.databases." + name + "=dataSource");
            starter = new ProgramRunner(context, server);
            filter = context.getBean("kvTransactionFilter", Filter.class);
            caller = Transactions.of(cluster.client(), "test");
            started.add(caller);
            middle = Transactions.of(cluster.client(), "test");
            started.add(middle);
            billing = Transactions.of(cluster.client(), "test");
            started.add(billing);
            bills = new JdbcTemplate(
                    JtaTransactions.of(billing).database(name + "-bills", boot.bean(DataSource.class)));
            server.execute("CREATE TABLE bill (amount int)");
            initial = boot.storedRows();
        }

        private ConfigurableApplicationContext start(String url, List<Class<?>> sources, String... more) {
            List<String> arguments = new ArrayList<>(List.of(
                    "--spring.main.banner-mode=off",
                    "--spring.autoconfigure.exclude=" + unused(usesJpa),
                    "--programs.jpa=" + usesJpa,
                    "--spring.datasource.url=" + url,
                    "--spring.datasource.hikari.minimum-idle=1",
                    "--spring.jpa.open-in-view=false",
                    "--spring.jpa.properties.hibernate.cache.region.factory_class=" + MapRegions.class.getName(),
                    "--spring.jpa.properties.hibernate.cache.use_query_cache=true",
                    "--ratis-kv.endpoints=" + String.join(",", cluster.endpoints())));
            arguments.addAll(List.of(more));
            ConfigurableApplicationContext context = new SpringApplicationBuilder(sources.toArray(Class<?>[]::new))
                    .web(WebApplicationType.SERVLET)
                    .contextFactory(ApplicationContextFactory.of(
                            () -> new GenericWebApplicationContext(new MockServletContext())))
                    .run(arguments.toArray(String[]::new));
            started.add(context);
            return context;
        }

        /** Describes the simplest program that still has a fault. */
        String shrink(TransactionProgram program, Verdict verdict) {
            for (TransactionProgram simpler : program.simplifications().toList()) {
                Verdict next = compare(simpler, verdict.variant(), new HashMap<>());
                if (next.fault().isPresent()) {
                    return shrink(simpler, next);
                }
            }
            return program + "\n  " + verdict.fault().orElseThrow() + "\n  Boot:    " + verdict.boot() + "\n  starter: "
                    + verdict.starter();
        }

        /** @param onBoot the results of this program on Boot's manager so far */
        Verdict compare(TransactionProgram program, Variant variant, Map<Variant, Result> onBoot) {
            return new Verdict(
                    variant,
                    onBoot.computeIfAbsent(variant.onBoot(), local -> run(boot, program, local)),
                    run(starter, program, variant),
                    initial,
                    EnumSet.noneOf(Difference.class));
        }

        private Result run(ProgramRunner application, TransactionProgram program, Variant variant) {
            boolean imitates = application.equals(boot) && variant.form() == Form.BLOCK;
            Execution execution = application.prepare(program, imitates);
            Runnable body = () -> {
                execution.run(program.steps());
                if (variant.rollsBack() && !variant.form().isDecidedLater()) {
                    throw new Failure();
                }
            };
            RuntimeException thrown = null;
            try {
                switch (imitates ? Form.WITHOUT_TRANSACTION : variant.form()) {
                    case WITHOUT_TRANSACTION -> body.run();
                    case TRANSACTIONAL -> application.bean(Methods.class).transactional(body);
                    case ROOT -> application.bean(GlobalMethods.class).global(body);
                    case ROOT_IN_READ_ONLY_CLASS ->
                        application.bean(GlobalInReadOnlyClass.class).global(body);
                    case CALLED ->
                        call(() -> application.bean(GlobalMethods.class).global(body), variant.rollsBack());
                    case FIRST_IN_CHAIN, LAST_IN_CHAIN ->
                        chain(() -> application.bean(GlobalMethods.class).global(body), variant);
                    case BLOCK -> block(body, variant.rollsBack());
                    case CALLED_WITHOUT_ANNOTATION -> call(body, variant.rollsBack());
                }
            } catch (RuntimeException e) {
                thrown = e;
            }
            List<Fact> facts = application.facts(program);
            application.restore(initial, facts);
            return new Result(execution, thrown, facts);
        }

        private void block(Runnable body, boolean rollsBack) {
            Failure cancellation = new Failure();
            try {
                starter.bean(Transactions.class).run(BEYOND_TIMEOUT, t -> {
                    body.run();
                    if (rollsBack) {
                        throw cancellation;
                    }
                });
            } catch (Failure e) {
                if (!e.equals(cancellation)) {
                    throw e;
                }
            }
        }

        /** Returns when the called service has run its callbacks and has no prepared branch. */
        private void call(Runnable handler, boolean rollsBack) {
            CompletableFuture<Object> completed = new CompletableFuture<>();
            boolean[] hasVoted = {false};
            try {
                caller.run(BEYOND_TIMEOUT, t -> {
                    request(t, handler, completed);
                    hasVoted[0] = true;
                    // The store records either decision, even if the called service has only read.
                    if (rollsBack) {
                        t.get("order");
                        cluster.client().put("order", "conflict");
                    }
                    t.put("order", "placed");
                });
            } catch (RolledBackException e) {
                if (!rollsBack || !hasVoted[0]) {
                    throw e;
                }
            } finally {
                awaitEnd(completed);
            }
        }

        private void chain(Runnable handler, Variant variant) {
            CompletableFuture<Object> completed = new CompletableFuture<>();
            Consumer<GlobalTransaction> program = t -> request(t, handler, completed);
            Consumer<GlobalTransaction> bill =
                    t -> t.vote(billing.join(t.header(), joined -> bills.update("INSERT INTO bill VALUES (1)"))
                            .vote());
            boolean isFirst = variant.form() == Form.FIRST_IN_CHAIN;
            Failure declined = new Failure();
            int commits = 0;
            try {
                caller.run(BEYOND_TIMEOUT, t -> {
                    (isFirst ? program : bill).accept(t);
                    t.vote(middle.join(t.header(), joined -> {
                                (isFirst ? bill : program).accept(joined);
                                if (variant.rollsBack()) {
                                    throw declined;
                                }
                                return true;
                            })
                            .vote());
                });
                commits++;
            } catch (Failure e) {
                if (!e.equals(declined)) {
                    throw e;
                }
            } finally {
                awaitEnd(completed);
                assertThat(server.update("DELETE FROM bill")).as("bills").isEqualTo(commits);
            }
        }

        private void awaitEnd(CompletableFuture<Object> completed) {
            assertThat(completed).succeedsWithin(TIMEOUT);
            await().pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> server.queryForList(engine.preparedQuery()).isEmpty());
        }

        private void request(GlobalTransaction t, Runnable handler, CompletableFuture<Object> completed) {
            MockHttpServletRequest request = new MockHttpServletRequest("POST", "/");
            MockHttpServletResponse response = new MockHttpServletResponse();
            TransactionHeaders.write(t, request::addHeader);
            try {
                filter.doFilter(request, response, (sameRequest, sameResponse) -> {
                    try {
                        handler.run();
                    } finally {
                        starter.bean(Transactions.class).current().orElseThrow().afterCompletion(completed::complete);
                    }
                });
            } catch (IOException | ServletException e) {
                throw new AssertionError("the filter has failed", e);
            }
            TransactionHeaders.readVote(t, response::getHeader);
        }
    }
}
