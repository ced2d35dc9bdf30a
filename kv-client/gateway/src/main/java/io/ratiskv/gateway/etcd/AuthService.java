package io.ratiskv.gateway.etcd;

import io.ratiskv.gateway.rpc.EtcdError;
import io.ratiskv.gateway.rpc.Methods;
import io.ratiskv.gateway.wire.AuthWire.AuthenticateRequest;

/** The service {@code etcdserverpb.Auth}. */
final class AuthService {
    void addTo(Methods methods) {
        methods.unauthenticated(
                "etcdserverpb.Auth/Authenticate",
                "auth/authenticate",
                AuthenticateRequest.getDefaultInstance(),
                (request, call) -> {
                    throw EtcdError.AUTHENTICATION_NOT_ENABLED.exception();
                });
    }
}
