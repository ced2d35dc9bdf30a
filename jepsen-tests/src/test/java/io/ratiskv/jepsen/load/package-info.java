/**
 * Load for tests that assert on errors, latency or resource use. Start with {@link Load}. Workloads whose histories are
 * checked for consistency are in {@code workload}.
 */
@NullMarked
package io.ratiskv.jepsen.load;

import org.jspecify.annotations.NullMarked;
