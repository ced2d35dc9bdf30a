/**
 * Helpers that several parts of the starter share: payload encoding, asynchronous results, transaction managers and the
 * lifecycle of consumers. Not API. Of the internal packages, it uses only {@code frameworks}.
 */
@NullMarked
package io.ratiskv.spring.internal.support;

import org.jspecify.annotations.NullMarked;
