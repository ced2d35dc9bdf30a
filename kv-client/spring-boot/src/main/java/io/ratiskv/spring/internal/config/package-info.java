/**
 * Imports Spring properties from the store, and applies their changes to the running application. Not API. Start with
 * {@code KvConfigLoader} for the import at startup, and {@code ImportedSettings} for changes.
 *
 * <p>Invariant: a change is applied only if the application would also accept it at a restart.
 */
@NullMarked
package io.ratiskv.spring.internal.config;

import org.jspecify.annotations.NullMarked;
