package io.ratiskv.client;

import io.ratiskv.client.internal.support.Durations;
import java.time.Duration;

/**
 * The settings of adaptive client-side throttling. While members reject calls because of overload, the client rejects
 * most of the excess calls itself, immediately and with the same {@link OverloadedException}. A local rejection costs
 * about a hundredth of a remote one, which leaves the client and the members time for the accepted calls.
 *
 * <p>The client throttles nothing while members reject nothing, and a member that does not respond does not count as
 * rejecting. Reads and writes are counted separately.
 *
 * @param multiplier how many calls the client sends for each one that members accept, from 1.01 to 100. A value near 1
 *     means fewer rejections by members; a larger value uses recovered capacity sooner
 * @param window the period over which calls are counted, from 100 ms to 1 minute. Throttling stops when members have
 *     rejected nothing for a fifth of this period
 */
public record Throttling(double multiplier, Duration window) {
    /** The default: six calls are sent for every five that were accepted in the last second. */
    public static final Throttling DEFAULT = new Throttling(1.2, Duration.ofSeconds(1));

    private static final double MULTIPLIER_MIN = 1.01;
    private static final double MULTIPLIER_MAX = 100;

    /**
     * Creates throttling settings.
     *
     * @throws InvalidArgumentException if a setting is out of range; the exception names the setting
     */
    public Throttling {
        if (!(multiplier >= MULTIPLIER_MIN && multiplier <= MULTIPLIER_MAX)) {
            throw new InvalidArgumentException(
                    "throttling.multiplier",
                    "must be " + MULTIPLIER_MIN + " to " + MULTIPLIER_MAX + ", is " + multiplier);
        }
        Durations.within("throttling.window", window, Duration.ofMillis(100), Duration.ofMinutes(1));
    }
}
