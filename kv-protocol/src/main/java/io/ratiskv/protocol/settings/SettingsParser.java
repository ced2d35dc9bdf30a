package io.ratiskv.protocol.settings;

import io.ratiskv.protocol.platform.FileErrors;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the value of every declared setting. The order of precedence is flag, environment, file, default. */
public final class SettingsParser {
    /** The programs have different environment variables, and differ in details of their released messages. */
    public enum Program {
        MEMBER("RATISKV_"),
        /**
         * May share its environment with a member, so it ignores variables that neither have its prefix nor resemble
         * one of its settings.
         */
        GATEWAY("RATISKV_GATEWAY_");

        private final String prefix;

        Program(String prefix) {
            this.prefix = prefix;
        }
    }

    /** What Kubernetes defines in every container for a service whose name starts with "ratiskv". */
    private static final Pattern SERVICE_LINK =
            Pattern.compile("RATISKV(_\\w+)?_(SERVICE_HOST|SERVICE_PORT(_\\w+)?|PORT(_\\d+_(TCP|UDP|SCTP)(_\\w+)?)?)");

    private static final String ENVIRONMENT = "environment";

    /** Within this edit distance, a gateway takes a name for a misspelling. */
    private static final int GATEWAY_TYPOS_MAX = 3;

    private record Text(String value, String origin) {}

    private final String prefix;
    private final boolean isGateway;
    private final List<Setting<?>> declared;
    private final Problems problems;
    private final Map<String, Text> texts = new HashMap<>();
    /** A member reports unknown names after invalid values. */
    private final List<String> reportedLast = new ArrayList<>();

    /** Creates a parser for one call of {@link #parse}, which adds what it finds to {@code problems}. */
    public SettingsParser(Program program, List<Setting<?>> declared, Problems problems) {
        this.prefix = program.prefix;
        this.isGateway = program == Program.GATEWAY;
        this.declared = declared;
        this.problems = problems;
    }

    /**
     * Reads the flags, the environment and the properties file that either of them names.
     *
     * @throws ConfigProblems if the file cannot be read
     */
    public Settings parse(List<String> arguments, Map<String, String> environment) {
        Map<String, String> flags = flags(arguments);
        Map<String, String> variables = new TreeMap<>(environment);
        variables.keySet().removeIf(name -> !isOwnVariable(name));
        Optional<String> fileInEnvironment = Optional.ofNullable(variables.remove(prefix + "CONFIG"));
        Optional<String> file = Optional.ofNullable(flags.remove("config")).or(() -> fileInEnvironment);
        add(flags, Setting::key, "flag");
        add(variables, Setting::environmentName, ENVIRONMENT);
        file.ifPresent(name -> add(file(name), Setting::key, "file " + name));

        Settings settings = Settings.none();
        for (Setting<?> setting : declared) {
            settings = resolve(setting, settings);
        }
        reportedLast.forEach(problems::add);
        return settings;
    }

    private <T> Settings resolve(Setting<T> setting, Settings settings) {
        Text text = texts.get(setting.key());
        if (text == null) {
            problems.check(
                    setting.defaultValue().isPresent(),
                    setting + " is required: give --" + setting + " or " + setting.environmentName());
            return settings.withDefault(setting);
        }
        try {
            return settings.with(setting, setting.type().parse(text.value()), text.origin());
        } catch (IllegalArgumentException invalid) {
            problems.add(setting + " = \"" + text.value() + "\" (" + text.origin() + ") " + invalid.getMessage());
            return settings;
        }
    }

    /** Adds a source, which has a lower precedence than the earlier ones. */
    private void add(Map<String, String> values, Function<Setting<?>, String> naming, String source) {
        Map<String, String> keys = declared.stream().collect(Collectors.toMap(naming, Setting::key));
        boolean originHasName = !isGateway && source.equals(ENVIRONMENT);
        Consumer<String> report = isGateway ? problems::add : reportedLast::add;
        values.forEach((name, value) -> {
            String origin = originHasName ? source + " " + name : source;
            String key = keys.get(name);
            if (key != null) {
                texts.putIfAbsent(key, new Text(value, origin));
            } else {
                String subject = originHasName ? origin : name + " (" + origin + ")";
                Optional<String> guess = nearest(name, naming).map(near -> "; did you mean " + near + "?");
                report.accept(subject + " is unknown" + guess.orElse(""));
            }
        });
    }

    private Optional<String> nearest(String name, Function<Setting<?>, String> naming) {
        // A third of the letters may be wrong: "proposer.batch-commands" still finds "proposer.max-batch-commands".
        int tolerance = isGateway ? GATEWAY_TYPOS_MAX : Math.max(2, name.length() / 3);
        return Spelling.nearest(name, declared.stream().map(naming).toList(), tolerance);
    }

    private boolean isOwnVariable(String name) {
        boolean resemblesSetting =
                isGateway && nearest(name, Setting::environmentName).isPresent();
        return (name.startsWith(prefix) || resemblesSetting)
                && !SERVICE_LINK.matcher(name).matches();
    }

    private Map<String, String> flags(List<String> arguments) {
        Map<String, String> flags = new TreeMap<>();
        Deque<String> words = new ArrayDeque<>(arguments);
        while (!words.isEmpty()) {
            String word = words.remove();
            if (!word.startsWith("--") || word.length() == 2) {
                problems.add("\"" + word + "\" is not a flag: write --key=value");
                continue;
            }
            String[] parts = word.substring(2).split("=", 2);
            String value;
            if (parts.length == 2) {
                value = parts[1];
            } else if (!words.isEmpty() && !words.element().startsWith("--")) {
                value = words.remove();
            } else if (isBoolean(parts[0])) {
                value = "true";
            } else {
                problems.add(word + " needs a value: write " + word + "=value");
                continue;
            }
            problems.check(flags.put(parts[0], value) == null, "--" + parts[0] + " is given more than once");
        }
        return flags;
    }

    private boolean isBoolean(String key) {
        return declared.stream()
                .anyMatch(setting -> setting.key().equals(key) && setting.type().equals(ValueType.BOOLEAN));
    }

    private Map<String, String> file(String name) {
        Map<String, String> values = new TreeMap<>();
        // Properties silently keeps the last of two lines with the same key, which would hide a mistake.
        Properties properties = new Properties() {
            private static final long serialVersionUID = 1L;

            @Override
            public synchronized Object put(Object key, Object value) {
                String trimmed = isGateway ? ((String) value).strip() : ((String) value).trim();
                problems.check(
                        values.put((String) key, trimmed) == null, key + " occurs in " + name + " more than once");
                return value;
            }
        };
        try {
            properties.load(new StringReader(decode(Files.readAllBytes(Path.of(name)))));
        } catch (IOException | IllegalArgumentException unreadable) {
            problems.add("the configuration file " + name + " cannot be read: " + reason(unreadable));
            // Otherwise every setting in the file would also be reported as missing.
            problems.throwIfAny();
        }
        return values;
    }

    /** Decodes the encodings that editors use: UTF-8, or UTF-16 with a byte order mark. */
    private static String decode(byte[] file) throws CharacterCodingException {
        boolean marked = file.length >= 2 && (file[0] ^ file[1]) == 1 && (file[0] & 0xfe) == 0xfe;
        Charset charset = marked ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        String text = charset.newDecoder().decode(ByteBuffer.wrap(file)).toString();
        return text.startsWith("\ufeff") ? text.substring(1) : text;
    }

    private String reason(Exception unreadable) {
        if (unreadable instanceof CharacterCodingException) {
            return "it is not UTF-8 text; save it as UTF-8";
        }
        if (!isGateway && unreadable instanceof InvalidPathException invalid) {
            return invalid.getReason();
        }
        return unreadable instanceof NoSuchFileException ? "no such file" : FileErrors.reason(unreadable);
    }
}
