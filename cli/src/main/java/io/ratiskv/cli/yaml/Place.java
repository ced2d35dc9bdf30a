package io.ratiskv.cli.yaml;

import io.ratiskv.cli.session.UsageException;

/** A line of a file, counted from 1. */
public record Place(String file, int line) {
    public UsageException error(String problem) {
        return new UsageException(this + ": " + problem);
    }

    @Override
    public String toString() {
        return file + ", line " + line;
    }
}
