package io.ratiskv.server.transport;

import io.ratiskv.server.command.Command;
import io.ratiskv.server.consensus.Refusal;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Rejects valid writes while space is low.
 *
 * @param readsStore whether the decision about a write may read from the disk; called for every write
 * @param onPool decides about such a write, on the read pool
 * @param atOnce decides about any other write, on the event loop
 */
public record WriteGate(
        Predicate<Command> readsStore,
        Function<Command, Optional<Refusal>> onPool,
        Function<Command, Optional<Refusal>> atOnce) {}
