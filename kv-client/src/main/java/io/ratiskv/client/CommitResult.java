package io.ratiskv.client;

/** The result of committing a {@link Transaction}: the revision that its writes created. */
public record CommitResult(long revision) implements WriteResult {}
