package io.ratiskv.jepsen.system;

/** A documented step has failed, or has not done what the manual says. It ends the procedure, but not the run. */
final class Finding extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Finding(String evidence) {
        super(evidence);
    }
}
