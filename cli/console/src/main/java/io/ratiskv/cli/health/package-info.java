/**
 * Collects the status, metrics and probes of members, and diagnoses problems. Start with
 * {@link io.ratiskv.cli.health.Diagnosis}.
 *
 * <p>Not here: output.
 */
@NullMarked
package io.ratiskv.cli.health;

import org.jspecify.annotations.NullMarked;
