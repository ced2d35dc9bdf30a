/**
 * Implements Spring Cloud's service discovery on the client's {@code ServiceRegistry}. Not API. Start with
 * {@code ServiceDirectory} for lookups, and {@code AutoRegistration} for the application's own instance.
 */
@NullMarked
package io.ratiskv.spring.internal.discovery;

import org.jspecify.annotations.NullMarked;
