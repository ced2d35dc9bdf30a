/**
 * Builds the release: {@link io.ratiskv.release.ReleaseRoot} assembles one directory, and Maven plugins package it.
 * Used only during the build.
 */
@NullMarked
package io.ratiskv.release;

import org.jspecify.annotations.NullMarked;
