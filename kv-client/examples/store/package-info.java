/** The program of docs/tutorial/program.md, which {@code bin/example} runs. */
@NullMarked
package store;

import org.jspecify.annotations.NullMarked;
