/** The commands that read, write, watch, import and export keys. */
@NullMarked
package io.ratiskv.cli.command.kv;

import org.jspecify.annotations.NullMarked;
