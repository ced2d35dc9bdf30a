package io.ratiskv.client.internal.local;

import io.ratiskv.client.Fence;
import java.util.List;

/** A view or a transaction whose writes carry fencing tokens. */
public interface Fenced {
    List<Fence> fences();

    /** Returns the tokens of a view or a transaction, which need not implement this interface. */
    static List<Fence> of(Object writer) {
        return writer instanceof Fenced fenced ? fenced.fences() : List.of();
    }
}
