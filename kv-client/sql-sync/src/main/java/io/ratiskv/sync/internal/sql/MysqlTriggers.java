package io.ratiskv.sync.internal.sql;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Defines and recognizes the triggers of a capture on MySQL and MariaDB. They name the change table without its
 * database, so those of a copy write into the copy. Their names contain a digest of the primary key, so the triggers
 * for a new key can be created before the old ones are dropped.
 */
record MysqlTriggers(MysqlDialect sql, String job, TableInfo source, TableName changes) {
    private static final int SIGNATURE_DIGITS = 8;
    private static final Pattern PLAIN_NAME = Pattern.compile("\\w+");

    private enum Event {
        INSERT,
        UPDATE,
        DELETE;

        String letter() {
            return name().substring(0, 1).toLowerCase(Locale.ROOT);
        }
    }

    /** What a trigger does. */
    private enum Effect {
        RECORDS_KEYS,
        /** It names the change table with its database. */
        RECORDS_KEYS_AS_RELEASE_0_3,
        /** It names no column, and inserts a change record without keys, which makes the capture repair all keys. */
        REQUESTS_REPAIR,
        OTHER
    }

    private record Trigger(String name, boolean isOnTable, String created, Event event, Effect effect) {
        /** Bookmarks store a digest of the stamp, so another formula would cause a repair. */
        String stamp() {
            return "Found[name=" + name + ", isOnTable=true, created=" + created + "]";
        }
    }

    Triggers read(Session session) throws SQLException {
        List<Trigger> found = find(session);
        List<Trigger> working = found.stream()
                .filter(trigger -> trigger.effect() != Effect.OTHER)
                .toList();
        boolean isQualified = needsQualifiedNames(session);
        List<String> names = found.stream().map(Trigger::name).toList();
        List<String> freeingNames = new ArrayList<>();
        List<String> statements = new ArrayList<>();
        List<String> beforeMigration = new ArrayList<>();
        List<Trigger> obsolete = new ArrayList<>(found);
        obsolete.removeIf(trigger -> trigger.effect() == Effect.RECORDS_KEYS);
        for (Event event : Event.values()) {
            boolean hasOtherName = found.stream()
                    .anyMatch(trigger -> trigger.event() == event
                            && trigger.effect() == Effect.RECORDS_KEYS
                            && !trigger.name().equals(name(event)));
            // Each statement commits, so a stand-in records the changes while a working trigger is replaced.
            boolean needsStandIn = !hasOtherName
                    && working.stream()
                            .anyMatch(trigger -> trigger.effect() == Effect.RECORDS_KEYS_AS_RELEASE_0_3
                                    && trigger.name().equals(name(event)));
            if (needsStandIn) {
                statements.add(create(isQualified, standInName(event), event, statement(event)));
            }
            // After an online schema change, the old table keeps its triggers and their names.
            if (obsolete.removeIf(trigger -> trigger.name().equals(name(event)))) {
                statements.add(drop(name(event)));
            }
            if (!hasOtherName) {
                if (!names.contains(name(event))) {
                    freeingNames.add(drop(name(event)));
                }
                statements.add(create(isQualified, name(event), event, statement(event)));
            }
            if (needsStandIn) {
                statements.add(drop(standInName(event)));
            }
            if (!names.contains(migrationName(event))) {
                beforeMigration.add(drop(migrationName(event)));
            }
            beforeMigration.add(create(isQualified, migrationName(event), event, repairStatement()));
        }
        obsolete.forEach(trigger -> statements.add(drop(trigger.name())));
        found.stream()
                .filter(trigger -> trigger.effect() != Effect.REQUESTS_REPAIR)
                .forEach(trigger -> beforeMigration.add(drop(trigger.name())));
        // A trigger with another effect can name a column that is gone, or write into another database.
        return new Triggers(
                coversAllEvents(working) && working.size() == found.size(),
                !coversAllEvents(found) && found.stream().allMatch(Trigger::isOnTable),
                working.stream().map(Trigger::stamp).toList().toString(),
                freeingNames,
                statements,
                drawback(working, statements),
                beforeMigration);
    }

    private static boolean coversAllEvents(List<Trigger> triggers) {
        return triggers.stream().map(Trigger::event).distinct().count() == Event.values().length;
    }

    private Optional<Triggers.Drawback> drawback(List<Trigger> working, List<String> statements) {
        Predicate<Effect> has = effect -> working.stream().anyMatch(trigger -> trigger.effect() == effect);
        if (has.test(Effect.REQUESTS_REPAIR)) {
            boolean isKeyUnchanged =
                    working.stream().anyMatch(trigger -> trigger.name().equals(migrationName(trigger.event())));
            return Optional.of(new Triggers.Drawback(
                    "are those for a migration, with which every write causes a repair",
                    isKeyUnchanged ? List.of() : statements));
        }
        return has.test(Effect.RECORDS_KEYS_AS_RELEASE_0_3)
                ? Optional.of(new Triggers.Drawback(
                        "are those of release 0.3, with which a copy of the database writes into the original",
                        statements))
                : Optional.empty();
    }

    /** Returns the triggers that work for the capture, whatever their names, and all others that have its names. */
    private List<Trigger> find(Session session) throws SQLException {
        TableName table = source.name();
        boolean foldsCase = session.number("SELECT @@lower_case_table_names") != 0;
        Pattern own =
                Pattern.compile(Pattern.quote("kv_" + job + "_") + "\\p{XDigit}{" + SIGNATURE_DIGITS + "}_[ms]?[iud]");
        return session
                .list(
                        "SELECT trigger_name, event_object_table = ?, CAST(created AS CHAR), event_manipulation,"
                                + " action_timing = 'AFTER', action_statement FROM information_schema.triggers"
                                + " WHERE event_object_schema = ? ORDER BY trigger_name",
                        row -> {
                            String name = row.getString(1);
                            Event event = Event.valueOf(row.getString(4));
                            Effect effect = row.getBoolean(2) && row.getBoolean(5)
                                    ? effect(name, event, row.getString(6).strip(), foldsCase)
                                    : Effect.OTHER;
                            return new Trigger(name, row.getBoolean(2), row.getString(3), event, effect);
                        },
                        table.name(),
                        table.schema())
                .stream()
                .filter(trigger -> trigger.effect() != Effect.OTHER
                        || own.matcher(trigger.name()).matches())
                .toList();
    }

    private Effect effect(String name, Event event, String statement, boolean foldsCase) {
        // The catalog shows some characters of a column's name differently, so the digest has to vouch for those.
        boolean isVouchedFor = (name.equals(name(event)) || name.equals(standInName(event)))
                && !source.key().stream()
                        .allMatch(column -> PLAIN_NAME.matcher(column.name()).matches());
        BiFunction<String, String, Boolean> is = (table, values) -> {
            String start = "INSERT INTO " + table + " ";
            return statement.regionMatches(foldsCase, 0, start, 0, start.length())
                    && (isVouchedFor || statement.substring(start.length()).equalsIgnoreCase(values));
        };
        if (statement.equals(repairStatement())) {
            return Effect.REQUESTS_REPAIR;
        }
        if (is.apply(sql.quote(changes.name()), values(event, this::keyText))) {
            return Effect.RECORDS_KEYS;
        }
        return is.apply(sql.quote(changes), values(event, sql::text))
                ? Effect.RECORDS_KEYS_AS_RELEASE_0_3
                : Effect.OTHER;
    }

    /** MariaDB keeps the text of CREATE TRIGGER for its dumps, where a database's name would refer to the original. */
    private boolean needsQualifiedNames(Session session) throws SQLException {
        return sql != MysqlDialect.MARIADB
                || !session.strings("SELECT COALESCE(DATABASE(), '')")
                        .get(0)
                        .equals(source.name().schema());
    }

    private String create(boolean isQualified, String name, Event event, String statement) {
        TableName table = source.name();
        return "CREATE TRIGGER IF NOT EXISTS " + (isQualified ? sql.quote(table.sibling(name)) : sql.quote(name))
                + " AFTER " + event + " ON " + (isQualified ? sql.quote(table) : sql.quote(table.name()))
                + " FOR EACH ROW\n    " + statement;
    }

    private String drop(String name) {
        return "DROP TRIGGER IF EXISTS " + sql.quote(source.name().sibling(name));
    }

    private String name(Event event) {
        return namePrefix() + event.letter();
    }

    private String standInName(Event event) {
        return namePrefix() + "s" + event.letter();
    }

    private String migrationName(Event event) {
        return namePrefix() + "m" + event.letter();
    }

    private String namePrefix() {
        return "kv_" + job + "_" + Digests.of(keyArray("NEW", sql::text).toLowerCase(Locale.ROOT), SIGNATURE_DIGITS)
                + "_";
    }

    private String statement(Event event) {
        return "INSERT INTO " + sql.quote(changes.name()) + " " + values(event, this::keyText);
    }

    private String repairStatement() {
        return "INSERT INTO " + sql.quote(changes.name()) + " (new_key) VALUES (NULL)";
    }

    private String values(Event event, BiFunction<String, Column, String> text) {
        return switch (event) {
            case INSERT -> "(new_key) VALUES (" + keyArray("NEW", text) + ")";
            case UPDATE -> "(old_key, new_key) VALUES (" + keyArray("OLD", text) + ", " + keyArray("NEW", text) + ")";
            case DELETE -> "(old_key) VALUES (" + keyArray("OLD", text) + ")";
        };
    }

    /** Returns the expression for the key of a row in a change record. */
    String keyArray(String row) {
        return keyArray(row, this::keyText);
    }

    private String keyArray(String row, BiFunction<String, Column, String> text) {
        return source.key().stream()
                .map(column -> text.apply(row, column))
                .collect(Collectors.joining(", ", "JSON_ARRAY(", ")"));
    }

    /** Without arithmetic, this keeps working when an integer column becomes text. */
    String keyText(String row, Column column) {
        return column.kind() == Kind.INTEGER
                ? "CAST(" + row + "." + sql.quote(column.name()) + " AS CHAR CHARACTER SET utf8mb4)"
                : sql.text(row, column);
    }
}
