package io.ratiskv.examples.shop;

/** An order, as both services store and send it. */
public record Order(String id, String item, String state) {
    public Order shipped() {
        return new Order(id, item, "shipped");
    }
}
