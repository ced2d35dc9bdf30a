/** The program that the Dockerfile runs. Only this jar is on its class path, so it uses nothing but the JDK. */
@NullMarked
package io.ratiskv.deploy.image;

import org.jspecify.annotations.NullMarked;
