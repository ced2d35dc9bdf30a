package io.ratiskv.client;

import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.WatchResponse;
import java.util.ArrayList;
import java.util.List;

/** Items that watches have delivered, and their text form. */
final class WatchItems {
    /** Cancels the watch instead of answering its request. */
    static final Action CANCELED = (member, request, out) -> member.answer(
            out,
            request,
            Response.newBuilder()
                    .setWatch(WatchResponse.newBuilder().setKind(WatchResponse.Kind.CANCELED))
                    .build());

    private WatchItems() {}

    /** The watch is open once its first item has come, with the revision from which on it delivers. */
    static long begun(WatchStream stream) throws InterruptedException {
        return ((WatchItem.Progress) stream.next()).revision();
    }

    /** The next items that are no progress marks. */
    static List<WatchItem> next(WatchStream stream, int count) throws InterruptedException {
        List<WatchItem> items = new ArrayList<>();
        while (items.size() < count) {
            WatchItem item = stream.next();
            if (!(item instanceof WatchItem.Progress)) {
                items.add(item);
            }
        }
        return items;
    }

    static List<String> texts(List<WatchItem> items) {
        return items.stream().map(WatchItems::text).toList();
    }

    static String text(WatchItem item) {
        return switch (item) {
            case WatchItem.Changes changes ->
                changes.revision() + ":"
                        + changes.events().stream()
                                .map(event -> event.isPut()
                                        ? event.key() + "=" + event.keyValue().valueText()
                                        : event.key() + "-")
                                .toList();
            case WatchItem.Snapshot snapshot ->
                "snapshot " + snapshot.revision() + keys(snapshot.entries()) + (snapshot.last() ? "." : "…");
            case WatchItem.Reset reset ->
                "reset " + reset.revision() + keys(reset.entries())
                        + (reset.last() ? "-" + reset.removed() + reset.removedKnown() : "…");
            default -> "progress " + item.revision();
        };
    }

    private static List<Bytes> keys(List<KeyValue> entries) {
        return entries.stream().map(KeyValue::key).toList();
    }
}
