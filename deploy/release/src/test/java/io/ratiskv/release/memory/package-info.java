/** Runs the programs of the image in memory control groups. Start with {@link io.ratiskv.release.memory.MemoryLimitIT}. */
@NullMarked
package io.ratiskv.release.memory;

import org.jspecify.annotations.NullMarked;
