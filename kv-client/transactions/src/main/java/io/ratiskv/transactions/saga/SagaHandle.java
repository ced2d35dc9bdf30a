package io.ratiskv.transactions.saga;

import java.time.Duration;

/**
 * A handle to a saga that was started by this call, or by an earlier call with the same ID.
 *
 * @param sagas the instance through which the saga is queried
 * @param id the ID of the saga
 * @param isNew whether this call started the saga
 * @param inputDiffers whether an earlier call started it with an input that encodes to different bytes; the saga keeps
 *     the earlier input
 */
public record SagaHandle(Sagas sagas, String id, boolean isNew, boolean inputDiffers) {
    /** Creates a handle whose input does not differ. */
    public SagaHandle(Sagas sagas, String id, boolean isNew) {
        this(sagas, id, isNew, false);
    }

    /** Waits for the saga; see {@link Sagas#await}. */
    public SagaStatus await(Duration timeout) throws InterruptedException {
        return sagas.await(id, timeout);
    }

    /** Returns the current status of the saga; see {@link Sagas#status}. */
    public SagaStatus status() {
        return sagas.status(id);
    }
}
