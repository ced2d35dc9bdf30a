package io.ratiskv.client;

import java.util.List;

/**
 * The watches of one member.
 *
 * @param watches the watches that fit into the response
 * @param leftOut the number of further open watches
 */
public record WatchList(List<WatchStatus> watches, int leftOut) {
    public WatchList {
        watches = List.copyOf(watches);
    }
}
