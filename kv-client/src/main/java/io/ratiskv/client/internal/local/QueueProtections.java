package io.ratiskv.client.internal.local;

import static java.util.stream.Collectors.joining;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueueSpec.Overflow;
import io.ratiskv.client.QueueSpec.Setting;
import java.time.Duration;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Checks that an existing queue has the settings with which a declaration prevents lost, reordered or duplicate
 * messages. Its other settings belong to the operator, and may differ.
 */
public final class QueueProtections {
    /** @param option of {@code kvctl queue define} */
    private record Protection(
            String field,
            Predicate<QueueSpec> isStated,
            BiPredicate<QueueSpec, QueueSpec> isMet,
            String harm,
            Function<QueueSpec, String> option) {}

    private static final List<Protection> ALL = List.of(
            new Protection(
                    "hold_groups",
                    declared -> declared.holdsGroups() && declared.stated().contains(Setting.HOLDS_GROUPS),
                    (_, present) -> present.holdsGroups(),
                    "lets a group continue past its dead letter",
                    _ -> "--hold-groups"),
            new Protection(
                    "keep_expired",
                    QueueSpec::keepsExpired,
                    (_, present) -> present.keepsExpired(),
                    "deletes expired messages",
                    _ -> "--keep-expired"),
            new Protection(
                    "time_to_live",
                    declared -> declared.timeToLive().filter(Duration::isZero).isPresent(),
                    (_, present) -> present.keepsExpired()
                            || present.timeToLive().orElse(Duration.ZERO).isZero(),
                    "deletes messages after a time to live",
                    _ -> "--ttl 0s"),
            new Protection(
                    "overflow",
                    declared -> declared.overflow() != Overflow.OLDEST_DELETED
                            && declared.stated().contains(Setting.OVERFLOW),
                    (_, present) -> present.overflow() != Overflow.OLDEST_DELETED,
                    "deletes its oldest messages when it is full",
                    declared -> "--when-full " + (declared.overflow() == Overflow.REFUSE ? "refuse" : "oldest-dead")),
            new Protection(
                    "dedupe_time",
                    declared -> !declared.dedupeTime().isZero(),
                    (declared, present) -> present.dedupeTime().compareTo(declared.dedupeTime()) >= 0,
                    "forgets message ids sooner",
                    declared -> "--dedupe-time "
                            + Math.ceilDiv(declared.dedupeTime().toNanos(), 1_000_000_000) + "s"));

    private QueueProtections() {}

    /** Returns whether the declaration states a protection. */
    public static boolean areStated(QueueSpec declared) {
        return ALL.stream().anyMatch(protection -> protection.isStated().test(declared));
    }

    /** @throws InvalidArgumentException if the queue lacks a stated protection */
    public static void require(QueueSpec declared, QueueSpec present) {
        List<Protection> lacking = ALL.stream()
                .filter(one -> one.isStated().test(declared) && !one.isMet().test(declared, present))
                .toList();
        if (!lacking.isEmpty()) {
            throw new InvalidArgumentException(
                    "queue.define." + lacking.getFirst().field(),
                    ("queue %1$s exists and, unlike its declaration, %2$s; nothing was changed. Run 'kvctl queue define"
                                    + " %1$s %3$s' once, or use define instead of declare")
                            .formatted(
                                    declared.name(),
                                    lacking.stream().map(Protection::harm).collect(joining(" and ")),
                                    lacking.stream()
                                            .map(one -> one.option().apply(declared))
                                            .collect(joining(" "))));
        }
    }
}
