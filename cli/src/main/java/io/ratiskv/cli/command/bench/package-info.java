/** The commands that measure performance ({@code bench}) and predict it ({@code plan}). */
@NullMarked
package io.ratiskv.cli.command.bench;

import org.jspecify.annotations.NullMarked;
