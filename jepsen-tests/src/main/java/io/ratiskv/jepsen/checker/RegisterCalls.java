package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.History;
import io.ratiskv.jepsen.history.Operation;
import io.ratiskv.jepsen.history.Operation.Kind;
import io.ratiskv.jepsen.history.RegisterRequest;
import io.ratiskv.jepsen.history.RegisterResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts register histories for {@link Linearizability}. The store's compare-and-set compares the modification
 * revision; the converted call compares the value written at that revision. That value is taken from the record of the
 * call, or else from the write or from a call that observed it. If it is unknown, the call becomes a plain write, which
 * is a weaker constraint.
 */
public final class RegisterCalls {
    private RegisterCalls() {}

    /** Checks a register history by a model of registers. */
    public static Verdict verdict(String name, RegisterModel model, History history, Limits limits) {
        return Linearizability.check(name, model, of(history), limits);
    }

    /** The same calls for another model. */
    public static List<Call<RegisterRequest, RegisterResponse>> of(History history) {
        record Version(String key, long revision) {}
        Map<Version, String> values = new HashMap<>();
        for (Operation o : history.operations()) {
            String value = o.refused() ? o.found() : o.value();
            if ((o.ok() || o.refused()) && value != null) {
                // The response to the write takes precedence over that to a read.
                boolean wrote = o.ok() && o.writes();
                Version version = new Version(o.key(), wrote ? o.revision() : o.modRevision());
                if (wrote) {
                    values.put(version, value);
                } else {
                    values.putIfAbsent(version, value);
                }
            }
        }
        List<Call<RegisterRequest, RegisterResponse>> calls = new ArrayList<>();
        for (Operation o : history.operations()) {
            String expected =
                    o.expected() != null ? o.expected() : values.get(new Version(o.key(), o.expectedRevision()));
            RegisterRequest request;
            if (o.kind() == Kind.READ) {
                request = new RegisterRequest.Read(o.key());
            } else if (o.kind() == Kind.CAS && (expected != null || o.expectedRevision() == 0)) {
                request = new RegisterRequest.Cas(o.key(), expected, String.valueOf(o.value()));
            } else {
                request = new RegisterRequest.Write(o.key(), String.valueOf(o.value()));
            }
            RegisterResponse answer = o.ok()
                    ? new RegisterResponse(o.value(), o.kind() == Kind.READ ? o.modRevision() : o.revision())
                    : null;
            calls.add(new Call<>(
                    o.process(),
                    o.function(),
                    request,
                    answer,
                    o.completion(),
                    o.invokedAt(),
                    o.endedAt(),
                    o.invokedNanos(),
                    o.endedNanos(),
                    o.note()));
        }
        return calls;
    }
}
