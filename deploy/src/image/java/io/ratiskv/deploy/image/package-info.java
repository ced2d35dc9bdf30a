/**
 * The program that assembles the container image. It runs from its source without a class path, so it can import only
 * the JDK's types.
 */
@NullMarked
package io.ratiskv.deploy.image;

import org.jspecify.annotations.NullMarked;
