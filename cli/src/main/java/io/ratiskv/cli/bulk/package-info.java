/**
 * Files into keys and keys into files. Read {@link Loader} first.
 *
 * <p>Invariant: with a journal, a row is written once, however often its load is interrupted and repeated. A {@link
 * Publication} is one commit.
 * <p>Never here: picocli, how progress is drawn.
 */
@NullMarked
package io.ratiskv.cli.bulk;

import org.jspecify.annotations.NullMarked;
