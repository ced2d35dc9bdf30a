package io.ratiskv.cli.yaml;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;

/**
 * Adds the limits that SnakeYAML lacks, and throws a {@link YAMLException} beyond them. Its time grows with the square
 * of the length of a word, and each node needs about 200 bytes of memory.
 */
public final class BoundedParser extends ParserImpl {
    /** The most names, values, lists and mappings in one file. */
    public static final int NODES_MAX = 500_000;

    private int nodes;

    /** @param wordCharsMax the longest word of a value, and the longest line of a comment or a block */
    public BoundedParser(String text, int wordCharsMax, LoaderOptions options) {
        super(
                new StreamReader(text) {
                    @Override
                    public int peek(int ahead) {
                        if (ahead > wordCharsMax) {
                            throw new YAMLException("line " + (getLine() + 1) + " has a value or comment of more than "
                                    + wordCharsMax + " characters");
                        }
                        return super.peek(ahead);
                    }
                },
                options);
    }

    @Override
    public Event getEvent() {
        Event event = super.getEvent();
        if (event instanceof NodeEvent && ++nodes > NODES_MAX) {
            throw new YAMLException("the file has more than " + NODES_MAX + " names and values");
        }
        return event;
    }
}
