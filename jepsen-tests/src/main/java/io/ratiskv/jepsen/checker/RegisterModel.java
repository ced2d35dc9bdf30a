package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.RegisterRequest;
import io.ratiskv.jepsen.history.RegisterResponse;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Models independent registers with read, write and compare-and-set. The initial value is never written. */
public final class RegisterModel implements Model<RegisterModel.Held, RegisterRequest, RegisterResponse> {
    private static final Held NEVER_WRITTEN = new Held(null, 0, true);

    /**
     * The state of a register.
     *
     * @param value null if it was never written
     * @param revision the highest known revision of any write so far
     * @param exact whether that is the value's revision; if not, the value's revision is higher
     */
    public record Held(@Nullable String value, long revision, boolean exact) {}

    private final boolean believesRevisions;

    private RegisterModel(boolean believesRevisions) {
        this.believesRevisions = believesRevisions;
    }

    /** Checks values only. */
    public static RegisterModel plain() {
        return new RegisterModel(false);
    }

    /**
     * Also checks the revisions in responses: they increase with each write, and a read returns that of the write whose
     * value it found. This is stricter and much faster, because revisions determine the order of the writes.
     */
    public static RegisterModel versioned() {
        return new RegisterModel(true);
    }

    @Override
    public Held init() {
        return NEVER_WRITTEN;
    }

    @Override
    public @Nullable Held step(Held state, RegisterRequest input, @Nullable RegisterResponse output) {
        if (input instanceof RegisterRequest.Read) {
            return output == null || (Objects.equals(output.value(), state.value()) && fits(state, output))
                    ? state
                    : null;
        }
        if (input instanceof RegisterRequest.Cas cas && !Objects.equals(cas.expected(), state.value())) {
            return null;
        }
        String value = input instanceof RegisterRequest.Cas cas ? cas.value() : ((RegisterRequest.Write) input).value();
        if (output == null || unknown(output)) {
            return new Held(value, state.revision(), false);
        }
        return output.modRevision() > state.revision() ? new Held(value, output.modRevision(), true) : null;
    }

    private boolean fits(Held state, RegisterResponse read) {
        return unknown(read)
                || (state.exact() ? read.modRevision() == state.revision() : read.modRevision() > state.revision());
    }

    private boolean unknown(RegisterResponse answer) {
        return !believesRevisions || answer.modRevision() == RegisterResponse.UNKNOWN;
    }

    @Override
    public Object partition(RegisterRequest input) {
        return input.key();
    }

    @Override
    public boolean readOnly(RegisterRequest input) {
        return input instanceof RegisterRequest.Read;
    }

    @Override
    public @Nullable Object leaves(RegisterRequest input) {
        if (input instanceof RegisterRequest.Write write) {
            return write.value();
        }
        return input instanceof RegisterRequest.Cas cas ? cas.value() : null;
    }

    @Override
    public Collection<?> recognises(RegisterRequest input, @Nullable RegisterResponse output) {
        String there = null;
        if (input instanceof RegisterRequest.Cas cas) {
            there = cas.expected();
        } else if (input instanceof RegisterRequest.Read && output != null) {
            there = output.value();
        }
        return there == null ? List.of() : List.of(there);
    }
}
