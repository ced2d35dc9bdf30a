package io.ratiskv.client;

import java.util.OptionalLong;

/**
 * A quota, and how much of it is used.
 *
 * @param used bytes or messages; empty for a rate
 * @param counting whether the cluster is still counting existing keys, so that {@code used} is a lower bound
 */
public record QuotaUsage(Quota quota, OptionalLong used, boolean counting) {}
