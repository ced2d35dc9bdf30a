package io.ratiskv.server.read;

import io.ratiskv.server.consensus.Refusal;

/** Signals that the state cannot serve this read, regardless of the caller. The refusal holds the reason. */
public final class ReadRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Refusal refusal;

    public ReadRefusedException(Refusal refusal) {
        super(refusal.code() + ": " + refusal.message(), null, false, false);
        this.refusal = refusal;
    }

    public Refusal refusal() {
        return refusal;
    }
}
