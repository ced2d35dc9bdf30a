@NullMarked
package io.ratiskv.server.compaction;

import org.jspecify.annotations.NullMarked;
