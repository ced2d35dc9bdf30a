/** Runs the real client against scripted members in simulated time. Start with {@link ClientSimulationTest}. */
@NullMarked
package io.ratiskv.client.simulation;

import org.jspecify.annotations.NullMarked;
