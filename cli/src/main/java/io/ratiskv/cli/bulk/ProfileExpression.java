package io.ratiskv.cli.bulk;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/** Evaluates a profile expression of Spring, such as {@code prod & !(eu | us)}. */
final class ProfileExpression {
    /** Spring also accepts {@code &&} and {@code ||}. */
    private static final Pattern TOKEN = Pattern.compile("&+|\\|+|[!()]|[^&|!()]+");

    /** Bounds the recursion. */
    private static final int TOKENS_MAX = 1_000;

    private final Deque<String> tokens = new ArrayDeque<>();
    private final Set<String> active;
    private boolean isMalformed;

    private ProfileExpression(Set<String> active) {
        this.active = active;
    }

    static boolean matches(String text, Set<String> active) throws BadRowException {
        ProfileExpression expression = new ProfileExpression(active);
        TOKEN.matcher(text)
                .results()
                .map(token -> token.group().strip())
                .filter(token -> !token.isEmpty())
                .forEach(expression.tokens::add);
        boolean matches = expression.tokens.size() <= TOKENS_MAX && expression.chain();
        if (expression.isMalformed || !expression.tokens.isEmpty()) {
            throw new BadRowException("the profile expression '" + text
                    + "' is malformed: write names with !, & and |, and use parentheses to combine & with |");
        }
        return matches;
    }

    /** Evaluates operands that are joined by one kind of operator. Neither operator has precedence. */
    private boolean chain() {
        boolean value = operand();
        String operator = peek().startsWith("&") ? "&" : "|";
        while (peek().startsWith(operator)) {
            tokens.remove();
            boolean next = operand();
            value = operator.equals("&") ? value && next : value || next;
        }
        return value;
    }

    private boolean operand() {
        String token = Objects.requireNonNullElse(tokens.poll(), "");
        if (token.equals("!")) {
            // Spring reads the tokens after a double negation as a part of it, with results that no user intends.
            isMalformed |= peek().equals("!");
            return !operand();
        }
        if (token.equals("(")) {
            boolean value = chain();
            isMalformed |= !")".equals(tokens.poll());
            return value;
        }
        isMalformed |= token.matches("[&|)]*");
        return active.contains(token);
    }

    private String peek() {
        return Objects.requireNonNullElse(tokens.peek(), "");
    }
}
