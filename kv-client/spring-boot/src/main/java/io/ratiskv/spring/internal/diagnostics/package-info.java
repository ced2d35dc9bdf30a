/**
 * Explains a failed startup with a description and a remedy instead of a stack trace, and decides which unknown
 * properties cause one. Not API. The analyzers are registered in {@code META-INF/spring.factories}.
 */
@NullMarked
package io.ratiskv.spring.internal.diagnostics;

import org.jspecify.annotations.NullMarked;
