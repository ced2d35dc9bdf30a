/**
 * Compares what a module offers its users with what each release offered. The tests named {@code *CompatibilityTest}
 * in other modules use this package, which needs only the JDK. Start with {@link
 * io.ratiskv.protocol.compat.Surface}.
 */
package io.ratiskv.protocol.compat;
