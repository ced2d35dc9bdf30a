package io.ratiskv.cli.bulk;

import java.util.ArrayList;
import java.util.List;

/**
 * Parses a {@code .env} file like Docker Compose and the dotenv libraries. {@code export} is ignored, {@code #} starts
 * a comment at the start of a line or after a space, and a quoted value may span lines. In double quotes, {@code \n},
 * {@code \r}, {@code \t} and a backslash before {@code " \ $} are escapes.
 * Variables in values are not expanded.
 */
final class EnvParser {
    private final String text;
    private final List<Setting> settings = new ArrayList<>();
    private int at;
    private int line = 1;

    private EnvParser(String text) {
        this.text = text.replace("\r\n", "\n").replace('\r', '\n');
    }

    static List<Setting> parse(String text) throws BadRowException {
        EnvParser parser = new EnvParser(text);
        while (parser.at < parser.text.length()) {
            parser.statement();
            Setting.checkCount(parser.settings.size());
        }
        return parser.settings;
    }

    private void statement() throws BadRowException {
        int end = endOfLine();
        String typed = text.substring(at, end);
        String setting = typed.strip().replaceFirst("^export\\s+", "");
        if (setting.isEmpty() || setting.startsWith("#")) {
            next(end);
            return;
        }
        int equals = setting.indexOf('=');
        if (equals <= 0) {
            throw new BadRowException(line, "'" + setting + "' is not NAME=VALUE");
        }
        at += typed.indexOf('=') + 1;
        String unquoted = text.substring(at, end).split("\\s#", 2)[0].strip();
        while (at < end && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        boolean isQuoted = at < end && (text.charAt(at) == '"' || text.charAt(at) == '\'');
        int started = line;
        String value = isQuoted ? quoted() : unquoted;
        settings.add(new Setting(setting.substring(0, equals).strip(), value, started));
        next(endOfLine());
    }

    private String quoted() throws BadRowException {
        int started = line;
        char quote = text.charAt(at++);
        StringBuilder value = new StringBuilder();
        while (at < text.length() && text.charAt(at) != quote) {
            char c = text.charAt(at++);
            line += c == '\n' ? 1 : 0;
            value.append(c == '\\' && quote == '"' && at < text.length() ? escaped() : String.valueOf(c));
        }
        boolean isClosed = at < text.length();
        at = Math.min(text.length(), at + 1);
        if (!isClosed || !text.substring(at, endOfLine()).matches("\\s*(\\s#.*)?")) {
            throw new BadRowException(
                    started, "a quoted value must end with its closing quote, optionally followed by a # comment");
        }
        return value.toString();
    }

    private String escaped() {
        char c = text.charAt(at++);
        return switch (c) {
            case 'n' -> "\n";
            case 'r' -> "\r";
            case 't' -> "\t";
            case '"', '\\', '$' -> String.valueOf(c);
            default -> {
                at--;
                yield "\\";
            }
        };
    }

    private int endOfLine() {
        int end = text.indexOf('\n', at);
        return end < 0 ? text.length() : end;
    }

    private void next(int end) {
        at = end + 1;
        line++;
    }
}
