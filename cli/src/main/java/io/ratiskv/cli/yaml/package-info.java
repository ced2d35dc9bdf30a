/** Reads YAML files that people write, and reports each mistake with its line. Start with {@link YamlText}. */
@NullMarked
package io.ratiskv.cli.yaml;

import org.jspecify.annotations.NullMarked;
