package io.ratiskv.protocol;

/** Identifies renewals: the requests that only keep leases or deliveries alive. They overtake other writes. */
public final class Renewals {
    private Renewals() {}

    /** Whether the request is a renewal. */
    public static boolean include(Request request) {
        return request.hasLeaseKeepAlive() || include(request.getTxn());
    }

    /** Whether the transaction does nothing but extend deliveries. */
    public static boolean include(TxnRequest txn) {
        return txn.getSuccessCount() > 0
                && txn.getCompareCount() + txn.getFailureCount() == 0
                && txn.getSuccessList().stream().allMatch(op -> op.getSettle().getKind() == SettleRequest.Kind.EXTEND);
    }
}
