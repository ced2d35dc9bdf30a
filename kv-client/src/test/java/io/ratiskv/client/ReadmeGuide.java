package io.ratiskv.client;

/** The example of README.md. */
final class ReadmeGuide {
    private ReadmeGuide() {}

    static void connect() {
        try (KvClient db = KvClient.builder()
                .endpoints("127.0.0.1:7101", "127.0.0.1:7102", "127.0.0.1:7103")
                .build()) {
            db.put("stock/figs", "10");
            db.transactWithoutResult(tx -> {
                int stock = Integer.parseInt(tx.get("stock/figs").orElseThrow().valueText());
                tx.put("stock/figs", Integer.toString(stock - 1));
            });
        }
    }
}
