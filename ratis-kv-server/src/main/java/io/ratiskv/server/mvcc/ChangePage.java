package io.ratiskv.server.mvcc;

import java.util.List;

/**
 * A page of history.
 *
 * @param events in order
 * @param next the position at which to continue; everything before it has been scanned
 * @param more whether further events of the last event's revision follow in the next page
 */
public record ChangePage(List<KeyEvent> events, HistoryPosition next, boolean more) {}
