/** Tests of the packaged release, run the way users run it. */
package io.ratiskv.release;
