package io.ratiskv.cli.bench.load;

/**
 * The inputs of a load generator.
 *
 * @param phases records the results
 */
record Work(Target target, Operation operation, Phases phases) {}
