package io.ratiskv.server.queue;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The patterns of a topic as a tree of their words, with the queues of each pattern. A search enters only the branches
 * that match the start of the routing key, and each of them once, however many {@code #} it has. A run of words without
 * a branch shares one node, so there are at most two nodes for each pattern.
 *
 * <p>Not thread-safe.
 */
final class PatternTree {
    private final Node root = new Node(List.of());

    private static final class Node {
        /** The words that lead from the parent to this node. */
        private List<String> words;
        /** By their first word. */
        private NavigableMap<String, Node> children = new TreeMap<>();

        private NavigableSet<String> queues = new TreeSet<>();

        Node(List<String> words) {
            this.words = List.copyOf(words);
        }

        /** Keeps the first words, and moves everything else to a new child. */
        void split(int kept) {
            Node rest = new Node(words.subList(kept, words.size()));
            rest.children = children;
            rest.queues = queues;
            words = List.copyOf(words.subList(0, kept));
            children = new TreeMap<>();
            queues = new TreeSet<>();
            children.put(rest.words.getFirst(), rest);
        }
    }

    void add(String pattern, String queue) {
        Node node = root;
        for (List<String> rest = RoutingKey.words(pattern); !rest.isEmpty(); ) {
            List<String> words = rest;
            node = node.children.computeIfAbsent(words.getFirst(), _ -> new Node(words));
            int common = 1;
            while (common < Math.min(words.size(), node.words.size())
                    && words.get(common).equals(node.words.get(common))) {
                common++;
            }
            if (common < node.words.size()) {
                node.split(common);
            }
            rest = words.subList(common, words.size());
        }
        node.queues.add(queue);
    }

    void remove(String pattern, String queue) {
        remove(root, RoutingKey.words(pattern), queue);
    }

    /** The pattern must be in the tree. */
    private static void remove(Node node, List<String> rest, String queue) {
        if (rest.isEmpty()) {
            node.queues.remove(queue);
            return;
        }
        node.children.computeIfPresent(rest.getFirst(), (_, child) -> {
            remove(child, rest.subList(child.words.size(), rest.size()), queue);
            if (!child.queues.isEmpty() || child.children.size() > 1) {
                return child;
            }
            if (child.children.isEmpty()) {
                return null;
            }
            Node only = child.children.firstEntry().getValue();
            only.words =
                    Stream.concat(child.words.stream(), only.words.stream()).toList();
            return only;
        });
    }

    /** Searches the matching patterns, and gives up soon after it has exceeded this number of steps. */
    Search search(String routingKey, int stepsMax) {
        Search search = new Search(new RoutingKey(routingKey), stepsMax);
        search.visit(root, RoutingKey.START);
        return search;
    }

    /** The result of one search. Valid until the tree changes. */
    static final class Search {
        private final RoutingKey key;
        private final int stepsMax;
        private final List<NavigableSet<String>> found = new ArrayList<>();
        private int steps;

        private Search(RoutingKey key, int stepsMax) {
            this.key = key;
            this.stepsMax = stepsMax;
        }

        private void visit(Node node, BigInteger matched) {
            if (!node.queues.isEmpty() && key.isWhole(matched)) {
                steps += node.queues.size();
                found.add(node.queues);
            }
            Collection<String> next =
                    node.children.size() <= key.wanted().size() ? node.children.keySet() : key.wanted();
            for (String word : next) {
                if (++steps > stepsMax) {
                    return;
                }
                Node child = node.children.get(word);
                if (child != null) {
                    enter(child, matched);
                }
            }
        }

        private void enter(Node node, BigInteger before) {
            BigInteger matched = key.after(before, node.words.getFirst());
            for (int i = 1; i < node.words.size() && matched.signum() != 0; i++) {
                steps++;
                matched = key.after(matched, node.words.get(i));
            }
            if (matched.signum() != 0) {
                visit(node, matched);
            }
        }

        /**
         * The words that were tried, plus the bindings that match. Only the bindings and the key determine it, not the
         * order of earlier changes.
         */
        int steps() {
            return steps;
        }

        /** Each once, ascending by name. Incomplete if the search has given up. */
        List<String> queues() {
            if (found.size() == 1) {
                return List.copyOf(found.getFirst());
            }
            NavigableSet<String> queues = new TreeSet<>();
            found.forEach(queues::addAll);
            return List.copyOf(queues);
        }
    }
}
