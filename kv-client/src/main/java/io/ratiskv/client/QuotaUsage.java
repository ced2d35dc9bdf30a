package io.ratiskv.client;

import java.util.OptionalLong;

/**
 * A quota and its current usage.
 *
 * @param used the bytes or messages in use; empty for a rate
 * @param counting whether the cluster is still counting existing keys, so that {@code used} is a lower bound
 */
public record QuotaUsage(Quota quota, OptionalLong used, boolean counting) {}
