package io.ratiskv.client.internal.support;

import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.KvException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.TlsException;
import org.jspecify.annotations.Nullable;

/** Classifies the failures that end a call, but that long-running work outlasts. */
public final class Refusals {
    public static final ErrorDetail TOKEN_SUPPLIER = ErrorDetail.of(ErrorDetail.Kind.LOGIN_TOKEN, "supplier");

    private Refusals() {}

    /** Returns whether the application's supplier has provided no token, as during an outage of its provider. */
    public static boolean isOfTokenSupplier(@Nullable Throwable failure) {
        return failure instanceof PermissionDeniedException denied
                && denied.detail().equals(TOKEN_SUPPLIER);
    }

    /** Returns whether a certificate, password or token is refused, so that any other request would fail too. */
    public static boolean isOfCredentials(KvException failure) {
        return switch (failure.detail().kind()) {
            case LOGIN, LOGIN_TOKEN, CLIENT_CERTIFICATE -> true;
            default -> failure instanceof TlsException;
        };
    }

    /** Returns whether the failure ends with a change of a user, a grant, a password or a certificate. */
    public static boolean isOfAccess(@Nullable Throwable failure) {
        return failure instanceof PermissionDeniedException || failure instanceof TlsException;
    }
}
