package io.ratiskv.cli.command.kv;

import io.ratiskv.cli.command.common.EncodingOptions;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.client.Add;
import io.ratiskv.client.AddResult;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KvClient;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "add",
        description = "Adds to the number in a key atomically, and prints the sum. An absent key counts as 0. Exits"
                + " with 1 if the sum would be out of bounds.",
        footer = {
            "  kvctl add visits 1                              count",
            "  kvctl add stock/7 -1 --at-least 0               take one unless there is none",
            "  kvctl add calls/ann 1 --at-most 5 --window 1m   allow five in a minute"
        })
public final class AddCommand extends SessionCommand {
    @Mixin
    private EncodingOptions encoding = new EncodingOptions();

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Parameters(index = "1", paramLabel = "DELTA", description = "The integer to add, which may be negative.")
    private long delta;

    @Option(names = "--at-least", paramLabel = "N", description = "Write only if the sum is at least N.")
    private long min = Long.MIN_VALUE;

    @Option(names = "--at-most", paramLabel = "N", description = "Write only if the sum is at most N.")
    private long max = Long.MAX_VALUE;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "Time to live of the key, if this command creates it. An existing key keeps its expiry.")
    private @Nullable Duration ttl;

    @Option(
            names = "--window",
            paramLabel = "TIME",
            description = "Like --ttl, for rate limits: an overdue key counts as absent, and a permanent key gets the"
                    + " time to live too.")
    private @Nullable Duration window;

    @Mixin
    private FenceOptions fences = new FenceOptions();

    @Override
    public Integer call() {
        Add add = new Add(encoding.key(key), delta, min, max, Optional.ofNullable(ttl));
        if (window != null) {
            if (ttl != null) {
                throw new InvalidArgumentException("--window", "cannot be combined with --ttl");
            }
            add = add.withWindow(window);
        }
        try (KvClient db = session.connect()) {
            AddResult result = fences.on(db).add(add);
            Row row = new Row().number("value", result.value()).number("revision", result.revision());
            session.output(Format.SIMPLE).one(row, Long.toString(result.value()));
            return ExitCode.OK;
        }
    }
}
