package io.ratiskv.cli.apply;

import io.ratiskv.cli.yaml.YamlMapping;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.protocol.units.Units;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts between a queue's settings and its entry in the file, which has the options of {@code queue define}. */
final class QueueEntry {
    static final String DEAD = ".dead";

    private QueueEntry() {}

    /**
     * Returns the settings that members give a queue by default.
     *
     * @param deadLetters empty for a dead-letter queue, which has neither limits nor such a queue of its own
     */
    static QueueSpec defaults(String name, String deadLetters) {
        int messages = deadLetters.isEmpty() ? Integer.MAX_VALUE : 1_000_000;
        long bytes = deadLetters.isEmpty() ? Long.MAX_VALUE : 1L << 30;
        Duration time = Duration.ofMinutes(10);
        return QueueSpec.of(name)
                .messagesMax(messages)
                .bytesMax(bytes)
                .failuresMax(10)
                .handlerTime(time)
                .dedupeTime(time)
                .deadLetterQueue(deadLetters)
                .keepingExpired(false)
                .overflow(QueueSpec.Overflow.REFUSE);
    }

    /** Returns a definition that states every setting, except an omitted {@code hold-groups}. */
    static QueueSpec parse(String name, YamlMapping entry) {
        QueueSpec spec = defaults(name, "").messagesMax(0).bytesMax(0).timeToLive(Duration.ZERO);
        entry.allow(settings(spec).keySet().toArray(String[]::new));
        QueueSpec.Backoff usual = QueueSpec.Backoff.DEFAULT;
        Duration first = entry.apply(usual.first(), "backoff", entry::text, QueueEntry::time);
        Duration max = entry.apply(usual.max(), "backoff-max", entry::text, QueueEntry::time);
        double multiplier = entry.apply(usual.multiplier(), "backoff-multiplier", entry::text, text -> {
            Syntax.require(text.matches("[0-9]+(\\.[0-9]{1,3})?"), "write a number such as 2 or 1.125");
            return Double.parseDouble(text);
        });
        for (String key : entry.keys()) {
            QueueSpec before = spec;
            spec = entry.apply(before, key, entry::text, text -> switch (key) {
                case "messages-max" -> before.messagesMax((int) Syntax.count(text, Integer.MAX_VALUE));
                case "bytes-max" -> before.bytesMax(Syntax.size(text));
                case "failures-max" -> before.failuresMax((int) Syntax.count(text, Integer.MAX_VALUE));
                case "handler-time" -> before.handlerTime(time(text));
                case "dedupe-time" -> before.dedupeTime(time(text));
                case "dead-letters" -> before.deadLetterQueue(Syntax.name(text));
                case "keep-expired" -> before.keepingExpired(entry.flag(key).orElseThrow());
                case "hold-groups" -> before.holdingGroups(entry.flag(key).orElseThrow());
                case "when-full" -> before.overflow(Syntax.oneOf(List.of(QueueSpec.Overflow.values()), text));
                case "ttl" -> before.timeToLive(Units.parseDuration(text));
                default -> before.backoff(first, max, multiplier);
            });
        }
        return spec.backoff(first, max, multiplier);
    }

    /** States {@code hold-groups}. If the entry omits it, an existing queue does not begin to block its groups. */
    static QueueSpec complete(QueueSpec entry, @Nullable QueueSpec present) {
        boolean isStated = entry.stated().contains(QueueSpec.Setting.HOLDS_GROUPS);
        return entry.holdingGroups((isStated || present == null) ? entry.holdsGroups() : present.holdsGroups());
    }

    private static Duration time(String text) {
        Duration time = Units.parseDuration(text);
        Syntax.require(time.toMillis() > 0, "must be at least 1ms");
        return time;
    }

    /** Returns the dead-letter queue that members choose for a definition, given the queue's present settings. */
    static String deadLetters(QueueSpec spec, @Nullable QueueSpec present) {
        boolean needsNone = spec.name().endsWith(DEAD)
                && (present == null || present.deadLetterQueue().isEmpty())
                && !spec.keepsExpired()
                && spec.overflow() != QueueSpec.Overflow.OLDEST_DEAD;
        return spec.deadLetterQueue().isEmpty() && !needsNone ? spec.name() + DEAD : spec.deadLetterQueue();
    }

    /** Returns all settings of an existing queue, as text. */
    static Map<String, String> settings(QueueSpec spec) {
        return settings(spec, spec.deadLetterQueue());
    }

    /** Returns all settings that a definition results in, as text. */
    static Map<String, String> settings(QueueSpec spec, String deadLetters) {
        QueueSpec usual = defaults(spec.name(), deadLetters);
        QueueSpec.Backoff backoff = spec.backoff().orElse(QueueSpec.Backoff.DEFAULT);
        Map<String, String> all = new LinkedHashMap<>();
        all.put("messages-max", Integer.toString((spec.messagesMax() == 0 ? usual : spec).messagesMax()));
        all.put("bytes-max", Units.exactBytes((spec.bytesMax() == 0 ? usual : spec).bytesMax()));
        all.put("failures-max", Integer.toString(spec.failuresMax()));
        all.put("handler-time", Units.exactDuration(spec.handlerTime()));
        all.put("dedupe-time", Units.exactDuration(spec.dedupeTime()));
        all.put("dead-letters", Syntax.text(deadLetters));
        all.put("keep-expired", Boolean.toString(spec.keepsExpired()));
        all.put("hold-groups", Boolean.toString(spec.holdsGroups()));
        all.put("when-full", Syntax.word(spec.overflow()));
        all.put("backoff", Units.exactDuration(backoff.first()));
        all.put("backoff-max", Units.exactDuration(backoff.max()));
        all.put("backoff-multiplier", Double.toString(backoff.multiplier()));
        all.put("ttl", Units.exactDuration(spec.timeToLive().orElse(Duration.ZERO)));
        return all;
    }

    /** Returns the settings that an entry must state. */
    static Map<String, String> stated(QueueSpec spec, String deadLetters) {
        Map<String, String> usual = settings(defaults(spec.name(), deadLetters));
        usual.put("dead-letters", spec.name().endsWith(DEAD) ? "" : Syntax.text(spec.name() + DEAD));
        Map<String, String> stated = settings(spec, deadLetters);
        usual.forEach(stated::remove);
        return stated;
    }

    /** Returns the entry of an existing queue. It has {@code hold-groups}, which an omission would not reset. */
    static Map<String, String> exported(QueueSpec spec) {
        Map<String, String> entry = stated(spec, spec.deadLetterQueue());
        if (!spec.deadLetterQueue().isEmpty()) {
            entry.put("hold-groups", Boolean.toString(spec.holdsGroups()));
        }
        return entry;
    }

    /** Returns whether a dead-letter queue has the settings with which the definition of its source creates it. */
    static boolean isImplied(QueueSpec letters, QueueSpec source) {
        Map<String, String> inherited = stated(source, source.deadLetterQueue());
        inherited.keySet().removeIf(key -> !key.matches("failures-max|handler-time|dedupe-time|backoff.*"));
        return inherited.equals(stated(letters, ""));
    }
}
