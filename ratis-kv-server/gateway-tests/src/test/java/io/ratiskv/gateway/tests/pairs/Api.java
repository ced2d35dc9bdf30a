package io.ratiskv.gateway.tests.pairs;

/** The protocol of a caller. */
enum Api {
    MEMBER,
    ETCD,
    HTTP;

    boolean usesGateway() {
        return this != MEMBER;
    }
}
