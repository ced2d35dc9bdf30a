package io.ratiskv.cli.txn;

import io.ratiskv.client.Add;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.protocol.units.Units;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses the transaction language of {@code kvctl txn}:
 *
 * <pre>{@code
 * if   CHECK ; CHECK …          all must hold; left out: always
 * then STEP ; STEP …
 * else STEP ; STEP …
 *
 * CHECK  exists KEYS · missing KEYS · (version|create|mod|lease) KEYS (=|!=|<|>) NUMBER · value KEYS (=|!=|<|>) VALUE
 * STEP   put KEY VALUE [TTL] [prev] · touch KEY [TTL] [prev]
 *        add KEY NUMBER [at-least N] [at-most N] [ttl TIME | window TIME]
 *        · get KEYS [OPTION…] · del KEYS [prev] · if … then … else … end
 * TTL    ttl TIME · keep-ttl
 * KEYS   KEY · prefix KEY · from KEY · between KEY KEY · all
 * OPTION limit N · rev N · order [desc] (key|version|create|mod|value) · keys-only · count-only · count
 *        · modified MIN MAX · created MIN MAX · below KEY · at-or-above KEY
 * }</pre>
 *
 * <p>A line break is equivalent to a semicolon. Words with spaces, keys that look like keywords, and binary data are
 * written in quotes (with the escapes of {@link io.ratiskv.cli.text.Quoting}) or as {@code hex:…} or {@code base64:…}.
 */
public final class TxnParser {
    /** Bounds the recursion. The client enforces the members' lower limit. */
    private static final int DEPTH_MAX = 32;

    private final List<Token> tokens;
    private int at;

    private TxnParser(List<Token> tokens) {
        this.tokens = tokens;
    }

    /**
     * Parses one transaction.
     *
     * @throws TxnSyntaxException if the text is invalid; the message is meant for the user
     */
    public static Txn parse(String text) throws TxnSyntaxException {
        return read(TxnLexer.tokens(text));
    }

    /**
     * Parses one transaction from command-line arguments, each of which is one token.
     *
     * @throws TxnSyntaxException if they are invalid; the message is meant for the user
     */
    public static Txn parse(List<String> arguments) throws TxnSyntaxException {
        return read(TxnLexer.tokens(arguments));
    }

    private static Txn read(List<Token> tokens) throws TxnSyntaxException {
        TxnParser parser = new TxnParser(tokens);
        parser.skipBreaks();
        Txn txn = parser.body(0);
        Token rest = parser.peek();
        if (rest.kind() != Token.Kind.END) {
            throw expected(rest, "'else' or the end");
        }
        if (txn.compares().isEmpty() && txn.success().isEmpty() && txn.failure().isEmpty()) {
            throw new TxnSyntaxException(
                    rest.line(), "the transaction is empty; try: if exists a then put a 1 else get a");
        }
        return txn;
    }

    private Txn body(int depth) throws TxnSyntaxException {
        if (depth > DEPTH_MAX) {
            throw new TxnSyntaxException(peek().line(), "nested deeper than " + DEPTH_MAX + " levels");
        }
        List<Compare> checks = new ArrayList<>();
        boolean checked = take("if");
        if (checked) {
            skipBreaks();
            while (!endsChecks(peek())) {
                checks.add(check());
                endStatement();
            }
        }
        // Steps alone need no 'then'.
        boolean acts = take("then") || (!checked && !peek().is("else"));
        List<Op> success = acts ? steps(depth) : List.of();
        List<Op> failure = take("else") ? steps(depth) : List.of();
        return Txn.of(checks, success, failure);
    }

    private List<Op> steps(int depth) throws TxnSyntaxException {
        List<Op> steps = new ArrayList<>();
        skipBreaks();
        while (!endsSteps(peek())) {
            steps.add(step(depth));
            endStatement();
        }
        return steps;
    }

    private Compare check() throws TxnSyntaxException {
        Token what = next();
        return switch (what.text()) {
            case "exists" ->
                new Compare(keys(), Compare.Target.CREATE_REVISION, Compare.Relation.GREATER, 0, Bytes.EMPTY);
            case "missing" ->
                new Compare(keys(), Compare.Target.CREATE_REVISION, Compare.Relation.EQUAL, 0, Bytes.EMPTY);
            case "version" -> numberCheck(Compare.Target.VERSION);
            case "create" -> numberCheck(Compare.Target.CREATE_REVISION);
            case "mod" -> numberCheck(Compare.Target.MOD_REVISION);
            case "lease" -> numberCheck(Compare.Target.LEASE);
            case "value" -> new Compare(keys(), Compare.Target.VALUE, relation(), 0, word("a value"));
            default -> throw expected(what, "'exists', 'missing', 'version', 'create', 'mod', 'lease' or 'value'");
        };
    }

    private Compare numberCheck(Compare.Target target) throws TxnSyntaxException {
        return new Compare(keys(), target, relation(), number(), Bytes.EMPTY);
    }

    private Compare.Relation relation() throws TxnSyntaxException {
        Token token = next();
        return switch (token.text()) {
            case "=" -> Compare.Relation.EQUAL;
            case "!=" -> Compare.Relation.NOT_EQUAL;
            case "<" -> Compare.Relation.LESS;
            case ">" -> Compare.Relation.GREATER;
            default -> throw expected(token, "'=', '!=', '<' or '>'");
        };
    }

    private Op step(int depth) throws TxnSyntaxException {
        Token what = peek();
        if (what.is("if")) {
            Txn nested = body(depth + 1);
            if (!take("end")) {
                throw expected(peek(), "'end' to close the inner 'if'");
            }
            return nested;
        }
        next();
        return switch (what.text()) {
            case "put" -> put(Put.of(word("a key"), word("a value")));
            case "touch" -> put(Put.touch(word("a key")));
            case "add" -> add(Add.of(word("a key"), number()));
            case "get" -> get(keys());
            case "del" -> delete();
            default -> throw expected(what, "'put', 'touch', 'add', 'get', 'del' or 'if'");
        };
    }

    private Put put(Put plain) throws TxnSyntaxException {
        Put put = take("ttl") ? plain.withTtl(duration()) : take("keep-ttl") ? plain.keepingLease() : plain;
        return take("prev") ? put.returningPrevious() : put;
    }

    private Add add(Add plain) throws TxnSyntaxException {
        Add add = plain;
        while (true) {
            if (take("at-least")) {
                add = add.atLeast(number());
            } else if (take("at-most")) {
                add = add.atMost(number());
            } else if (!add.windowed() && take("ttl")) {
                add = add.withTtl(duration());
            } else if (add.ttl().isEmpty() && take("window")) {
                add = add.withWindow(duration());
            } else {
                return add;
            }
        }
    }

    /** Parses the options that follow the keys of a {@code get}. */
    private Range get(KeyRange keys) throws TxnSyntaxException {
        Range range = Range.of(keys);
        while (true) {
            if (take("limit")) {
                range = range.limit(number());
            } else if (take("rev")) {
                range = range.atRevision(number());
            } else if (take("order")) {
                range = range.order(order());
            } else if (take("keys-only")) {
                range = range.withKeysOnly();
            } else if (take("count-only")) {
                range = range.withCountOnly();
            } else if (take("count")) {
                range = range.withCount();
            } else if (take("modified")) {
                range = range.modifiedBetween(number(), number());
            } else if (take("created")) {
                range = range.createdBetween(number(), number());
            } else if (take("below")) {
                range = range.below(word("a key"));
            } else if (take("at-or-above")) {
                range = range.atOrAbove(word("a key"));
            } else {
                return range;
            }
        }
    }

    private Range.Order order() throws TxnSyntaxException {
        boolean descending = take("desc");
        Token by = next();
        return new Range.Order(
                switch (by.text()) {
                    case "key" -> Range.SortBy.KEY;
                    case "version" -> Range.SortBy.VERSION;
                    case "create" -> Range.SortBy.CREATE_REVISION;
                    case "mod" -> Range.SortBy.MOD_REVISION;
                    case "value" -> Range.SortBy.VALUE;
                    default -> throw expected(by, "'key', 'version', 'create', 'mod' or 'value'");
                },
                descending);
    }

    private Delete delete() throws TxnSyntaxException {
        Token range = peek();
        KeyRange keys = keys();
        if (keys.equals(KeyRange.all()) && !range.is("all")) {
            throw new TxnSyntaxException(
                    range.line(), "an empty key would delete every key; use 'del all' if that is intended");
        }
        if (range.is("between") && tokens.get(at - 2).bytes().isEmpty()) {
            throw new TxnSyntaxException(
                    range.line(),
                    "an empty key would delete every key below the end; write hex:00 if that is intended");
        }
        if (range.kind() == Token.Kind.ARGUMENT && (range.is("all") || (isOpenRange(range) && isKeyMissing()))) {
            // A script may have run del "$KEY" [prev] with a keyword in KEY.
            throw new TxnSyntaxException(
                    range.line(),
                    "as separate arguments, 'del " + range.text()
                            + "' is ambiguous: pass the whole transaction as one argument, with 'del all' for every"
                            + " key, or 'del \"" + range.text() + "\"' for the key with that name");
        }
        Delete delete = Delete.of(keys);
        return take("prev") ? delete.returningPrevious() : delete;
    }

    private static boolean isOpenRange(Token token) {
        return token.is("prefix") || token.is("from");
    }

    /** Returns whether the last token read is 'prev', which belongs to the step and is not a key. */
    private boolean isKeyMissing() {
        return tokens.get(at - 1).is("prev");
    }

    private KeyRange keys() throws TxnSyntaxException {
        if (take("prefix")) {
            return KeyRange.prefix(word("a prefix"));
        }
        if (take("from")) {
            return KeyRange.all().atOrAbove(word("a key"));
        }
        if (take("all")) {
            return KeyRange.all();
        }
        if (take("between")) {
            Token start = peek();
            Bytes low = word("the first key");
            Bytes high = word("the end of the range");
            if (low.compareTo(high) >= 0) {
                throw new TxnSyntaxException(start.line(), "the range is inverted: " + high + " is not after " + low);
            }
            return KeyRange.between(low, high);
        }
        return KeyRange.key(word("a key"));
    }

    private Bytes word(String wanted) throws TxnSyntaxException {
        Token token = next();
        boolean structure = token.kind() == Token.Kind.WORD && isStructure(token);
        if (token.kind() == Token.Kind.BREAK || token.kind() == Token.Kind.END || structure) {
            throw expected(token, wanted + (structure ? " (quote it if it is one)" : ""));
        }
        return token.bytes();
    }

    private long number() throws TxnSyntaxException {
        Token token = next();
        try {
            return Long.parseLong(token.text());
        } catch (NumberFormatException notANumber) {
            throw expected(token, "a whole number");
        }
    }

    private Duration duration() throws TxnSyntaxException {
        Token token = next();
        try {
            return Units.parseDuration(token.text());
        } catch (IllegalArgumentException malformed) {
            throw expected(token, "a duration such as 30s");
        }
    }

    /** Takes the keyword if it comes next. */
    private boolean take(String keyword) {
        boolean found = peek().is(keyword);
        if (found) {
            at++;
        }
        return found;
    }

    private Token next() {
        Token token = tokens.get(at);
        if (token.kind() != Token.Kind.END) {
            at++;
        }
        return token;
    }

    private static TxnSyntaxException expected(Token found, String wanted) {
        return new TxnSyntaxException(found.line(), "expected " + wanted + " but found " + found.shown());
    }

    private Token peek() {
        return tokens.get(at);
    }

    private void endStatement() throws TxnSyntaxException {
        Token token = peek();
        if (token.kind() != Token.Kind.BREAK && !endsSteps(token) && !token.is("then")) {
            throw expected(token, "';' or the end of the line");
        }
        skipBreaks();
    }

    private void skipBreaks() {
        while (peek().kind() == Token.Kind.BREAK) {
            at++;
        }
    }

    private static boolean endsChecks(Token token) {
        return token.is("then") || endsSteps(token);
    }

    private static boolean endsSteps(Token token) {
        return token.kind() == Token.Kind.END || token.is("else") || token.is("end");
    }

    private static boolean isStructure(Token token) {
        return token.is("then") || token.is("else") || token.is("end") || token.is("if");
    }
}
