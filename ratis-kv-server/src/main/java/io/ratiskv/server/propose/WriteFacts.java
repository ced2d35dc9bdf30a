package io.ratiskv.server.propose;

import io.ratiskv.protocol.SendRequest;
import io.ratiskv.server.command.ClockOffset;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.consensus.Admission;
import io.ratiskv.server.consensus.LogStatus;
import java.util.function.Function;
import java.util.function.LongToIntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link WriteBatcher} asks the rest of the member. None of these functions may block.
 *
 * @param admission the last check of each write. It runs on the {@code propose} thread of a ready leader, in log order:
 *     every earlier command is then either applied here or still holds its reservation
 * @param copies for each command, what counts the queues that a message reaches, which is its cost
 * @param leaseKeys a lease's number of keys, which is the cost of revoking it
 * @param historyId the history id that entries carry while the state lacks one
 * @param holdsWrites whether a ready leader must not propose writes yet, except renewals
 * @param clockOffset the offset for the entry that has just been stamped, if one is known
 */
public record WriteFacts(
        Function<Command, Admission> admission,
        Supplier<ToIntFunction<SendRequest>> copies,
        LongToIntFunction leaseKeys,
        Supplier<String> historyId,
        Predicate<LogStatus> holdsWrites,
        Supplier<@Nullable ClockOffset> clockOffset) {}
