/**
 * Members for the tests of all modules: {@link io.ratiskv.server.testing.EmbeddedMember} runs one in the test's JVM,
 * and the main classes run variants that break a guarantee on purpose or simulate another release.
 */
@NullMarked
package io.ratiskv.server.testing;

import org.jspecify.annotations.NullMarked;
