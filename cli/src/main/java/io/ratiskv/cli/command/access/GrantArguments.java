package io.ratiskv.cli.command.access;

import io.ratiskv.cli.command.common.EncodingOptions;
import io.ratiskv.cli.command.common.KeyFlags;
import io.ratiskv.cli.command.common.RangeOption;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Arguments that describe a grant: a role or user, a verb, and the keys, queues or topics it applies to. */
final class GrantArguments {
    private static final String READ_WRITE = "read-write";

    @Parameters(index = "0", paramLabel = "NAME", description = "The role, or for 'test' the user.")
    private String name = "";

    @Parameters(
            index = "1",
            paramLabel = "VERB",
            description = {
                "For keys: read, write, read-write. For queues and topics: send, receive, manage.",
                "For the whole cluster: observe, operate, backup, admin."
            })
    private String verb = "";

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "START",
            description = "The key, queue or topic, or the start of a range.")
    private @Nullable String start;

    @Parameters(index = "3", arity = "0..1", paramLabel = "END", description = "End of the range (exclusive).")
    private @Nullable String end;

    @Mixin
    private KeyFlags flags = new KeyFlags();

    @Mixin
    private RangeOption rangeOption = new RangeOption();

    @Mixin
    private EncodingOptions encoding = new EncodingOptions();

    /** Returns the name of the role or user. */
    String name() {
        return name;
    }

    /** Returns the grants to add or revoke; see {@link RangeOption#check}. */
    List<Grant> grantsToChange() {
        rangeOption.check(start, end, flags);
        return grants();
    }

    /** Returns one grant, or two for {@code read-write}. */
    List<Grant> grants() {
        if (verb.equals(READ_WRITE)) {
            KeyRange range = flags.range(start, end, encoding, true);
            return List.of(Grant.of(Grant.Verb.READ, range), Grant.of(Grant.Verb.WRITE, range));
        }
        Grant.Verb known = Arrays.stream(Grant.Verb.values())
                .filter(one -> one != Grant.Verb.OTHER && word(one).equals(verb))
                .findFirst()
                .orElseThrow(() ->
                        new UsageException("unknown verb '" + verb + "'; expected one of " + READ_WRITE + ", "
                                + Arrays.stream(Grant.Verb.values())
                                        .filter(one -> one != Grant.Verb.OTHER)
                                        .map(GrantArguments::word)
                                        .collect(Collectors.joining(", "))));
        if (known.isRanged()) {
            return List.of(Grant.of(known, flags.range(start, end, encoding, true)));
        }
        if (start != null) {
            throw new UsageException("'" + verb + "' applies to the whole cluster and takes no further arguments");
        }
        return List.of(Grant.of(known));
    }

    static String word(Grant.Verb verb) {
        return verb.name().toLowerCase(Locale.ROOT);
    }
}
