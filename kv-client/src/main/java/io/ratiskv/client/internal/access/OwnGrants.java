package io.ratiskv.client.internal.access;

import com.google.protobuf.ByteString;
import io.ratiskv.client.Grant;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.codec.AdminRpcs;
import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.AccessQueryResponse;
import io.ratiskv.protocol.AccessStatus;
import io.ratiskv.protocol.AccessStatusQuestion;
import io.ratiskv.protocol.Grant.Verb;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** What the client's user may do, at a revision of users and roles. Ranges of one verb neither overlap nor touch. */
record OwnGrants(long revision, List<io.ratiskv.protocol.Grant> grants) {
    private static final ByteString OPEN_END = ByteString.copyFrom(new byte[1]);
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    static Rpc.Query<AccessQueryResponse> query() {
        AccessStatusQuestion.Builder question =
                AccessStatusQuestion.newBuilder().setOwnGrants(true);
        return AdminRpcs.askAccess(
                "", AccessQueryRequest.newBuilder().setStatus(question).build());
    }

    /** Returns empty if the member does not report them. */
    static Optional<OwnGrants> of(AccessQueryResponse response) {
        AccessStatus status = response.getStatus();
        return status.hasOwnGrants()
                ? Optional.of(new OwnGrants(
                        status.getAccessRevision(), status.getOwnGrants().getGrantsList()))
                : Optional.empty();
    }

    boolean include(Grant grant) {
        io.ratiskv.protocol.Grant wanted = AccessMessages.grant(grant);
        return grants.stream()
                .anyMatch(own -> own.getVerb() == Verb.ADMIN
                        || (own.getVerb() == wanted.getVerb() && (!grant.verb().isRanged() || covers(own, wanted))));
    }

    private static boolean covers(io.ratiskv.protocol.Grant own, io.ratiskv.protocol.Grant wanted) {
        ByteString end = wanted.getRangeEnd().isEmpty() ? wanted.getKey().concat(OPEN_END) : wanted.getRangeEnd();
        return ORDER.compare(own.getKey(), wanted.getKey()) <= 0
                && (own.getRangeEnd().equals(OPEN_END)
                        || (!end.equals(OPEN_END) && ORDER.compare(end, own.getRangeEnd()) <= 0));
    }
}
