package io.ratiskv.client.internal.codec;

import io.ratiskv.client.Add;
import io.ratiskv.client.CommitResult;
import io.ratiskv.client.Delete;
import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.Fence;
import io.ratiskv.client.Put;
import io.ratiskv.client.PutResult;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.internal.cluster.Commit;
import io.ratiskv.client.internal.cluster.ReservationClaim;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.protocol.Renewals;
import io.ratiskv.protocol.ReservationRequest;
import io.ratiskv.protocol.ResolveRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TxnRequest;
import java.util.List;
import java.util.Optional;

/** Declares the requests that write and reserve keys. */
public final class KeyRpcs {
    private KeyRpcs() {}

    public static Rpc<PutResult> put(Put put) {
        return Rpc.write(request -> request.setPut(Requests.put(put)), PutResult.class);
    }

    public static Rpc<DeleteResult> delete(Delete delete) {
        return Rpc.write(request -> request.setDeleteRange(Requests.delete(delete)), DeleteResult.class);
    }

    public static Rpc<TxnResult> txn(Txn txn) {
        var write = Rpc.write(
                request -> request.setTxn(Requests.txn(txn)).setReservationId(reservationId(txn)), TxnResult.class);
        // Like a lease, a delivery must not expire because the application is busy.
        boolean renews = txn.success().stream().allMatch(Settlement.class::isInstance)
                && txn.failure().stream().noneMatch(Txn.class::isInstance)
                && Renewals.include(Requests.txn(txn));
        return renews ? write.unlimited() : write;
    }

    public static Rpc<TxnResult> txn(Txn txn, String idempotencyKey) {
        return Rpc.write(
                request -> request.setTxn(keyed(txn, idempotencyKey)).setReservationId(reservationId(txn)),
                TxnResult.class);
    }

    /** Has no effect, except that it confirms the responses to earlier writes, as every write does. */
    public static Rpc<TxnResult> confirmation() {
        return Rpc.write(request -> request.setTxn(Requests.txn(Txn.of())), TxnResult.class)
                .optional();
    }

    /** The leader refuses it if users or roles have changed since this revision. */
    public static Rpc<TxnResult> txnAtAccessRevision(Txn txn, long accessRevision) {
        return Rpc.write(
                request -> request.setTxn(Requests.txn(txn)).setAccessRevision(accessRevision), TxnResult.class);
    }

    /** Adds yield to reservations, or frequent ones would starve every transaction that reads their key. */
    private static long reservationId(Txn txn) {
        return txn.success().stream().anyMatch(Add.class::isInstance) ? 1 : 0;
    }

    /** Looks up the result that is stored for the idempotency key of a transaction. */
    public static Rpc<Optional<TxnResult>> storedResult(Txn txn, String idempotencyKey, List<Fence> fences) {
        return Rpc.query(
                request -> request.setResolve(ResolveRequest.newBuilder().setTxn(keyed(txn, idempotencyKey)))
                        .addAllFences(fences.stream().map(Requests::fence).toList()),
                Response::hasResolve,
                response -> Responses.storedTxn(response.getResolve()));
    }

    private static TxnRequest.Builder keyed(Txn txn, String idempotencyKey) {
        return Requests.txn(txn).toBuilder().setIdempotencyKey(idempotencyKey);
    }

    /** @param reservationId the reservation that this ends, if it exists; 0 if the transaction does not take turns */
    public static Rpc<CommitResult> commit(Commit commit, long reservationId) {
        return Rpc.write(
                request -> request.setCommit(Requests.commit(commit)).setReservationId(reservationId),
                CommitResult.class);
    }

    /** Waits for a reservation at the leader. */
    public static Rpc<ReservationClaim.Answer> reserve(ReservationClaim claim) {
        return reservation(Requests.reservation(claim)).optional();
    }

    /** Ends a reservation without a commit. */
    public static Rpc<ReservationClaim.Answer> release(long id) {
        return reservation(
                ReservationRequest.newBuilder().setId(id).setRelease(true).build());
    }

    /** It takes no place among the calls in flight, which the holder of the reservation needs. */
    private static Rpc.Query<ReservationClaim.Answer> reservation(ReservationRequest reservation) {
        return Rpc.query(
                        request -> request.setReservation(reservation),
                        Response::hasReservation,
                        response -> Responses.reservation(response.getReservation()))
                .unlimited();
    }
}
