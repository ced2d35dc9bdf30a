package io.ratiskv.client.connection;

import io.ratiskv.client.Binding;
import java.util.List;

/** A topic with the queues that are bound to it. */
public record Topic(String name, List<String> queues, List<Binding> bindings) {}
