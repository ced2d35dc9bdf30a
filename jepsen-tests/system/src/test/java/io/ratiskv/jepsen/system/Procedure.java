package io.ratiskv.jepsen.system;

import java.util.Random;
import java.util.function.Consumer;

/**
 * A procedure of the manual. It must be applicable repeatedly and after any other, and undo any outage that it causes.
 * The judge examines the system afterwards.
 *
 * @param name the name in the journal and in {@code -Dsystem.procedures}
 * @param steps takes all choices from the given generator, and throws a {@link Finding} if a step fails
 */
record Procedure(String name, Consumer<Random> steps) {}
