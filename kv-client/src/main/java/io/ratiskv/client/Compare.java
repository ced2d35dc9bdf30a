package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

/**
 * One condition of a {@link Txn}: it compares an attribute of one or more keys with an operand. The numeric attributes
 * of an absent key are 0, and a comparison of its value is false for every relation.
 *
 * @param keys one key, or a range in which every key must satisfy the comparison
 * @param number the operand for every target except {@link Target#VALUE}
 * @param value the operand for {@link Target#VALUE}
 */
public record Compare(KeyRange keys, Target target, Relation relation, long number, Bytes value) {
    /** The attribute of the key that is compared. */
    public enum Target {
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        VALUE,
        LEASE
    }

    /** The comparison operator. */
    public enum Relation {
        EQUAL,
        GREATER,
        LESS,
        NOT_EQUAL
    }

    public Compare {
        requireNonNull(keys, "keys");
        requireNonNull(value, "value");
    }

    /** Returns the condition that the key exists. */
    public static Compare exists(String key) {
        return exists(Bytes.of(key));
    }

    /** Returns the condition that the key exists. */
    public static Compare exists(Bytes key) {
        return createRevision(KeyRange.key(key)).greaterThan(0);
    }

    /** Returns the condition that the key does not exist. */
    public static Compare absent(String key) {
        return absent(Bytes.of(key));
    }

    /** Returns the condition that the key does not exist. */
    public static Compare absent(Bytes key) {
        return createRevision(KeyRange.key(key)).equalTo(0);
    }

    /** Starts a comparison of the version. */
    public static OfNumber version(String key) {
        return version(KeyRange.key(key));
    }

    /** Starts a comparison of the version. */
    public static OfNumber version(KeyRange keys) {
        return new OfNumber(keys, Target.VERSION);
    }

    /** Starts a comparison of the create revision. */
    public static OfNumber createRevision(String key) {
        return createRevision(KeyRange.key(key));
    }

    /** Starts a comparison of the create revision. */
    public static OfNumber createRevision(KeyRange keys) {
        return new OfNumber(keys, Target.CREATE_REVISION);
    }

    /** Starts a comparison of the modification revision. */
    public static OfNumber modRevision(String key) {
        return modRevision(KeyRange.key(key));
    }

    /** Starts a comparison of the modification revision. */
    public static OfNumber modRevision(KeyRange keys) {
        return new OfNumber(keys, Target.MOD_REVISION);
    }

    /** Starts a comparison of the lease id. */
    public static OfNumber lease(String key) {
        return new OfNumber(KeyRange.key(key), Target.LEASE);
    }

    /** Starts a comparison of the value. */
    public static OfValue value(String key) {
        return value(KeyRange.key(key));
    }

    /** Starts a comparison of the value. */
    public static OfValue value(KeyRange keys) {
        return new OfValue(keys);
    }

    /** An incomplete comparison of a numeric attribute. Its methods add the relation and the operand. */
    public record OfNumber(KeyRange keys, Target target) {
        /** Returns the condition that the attribute equals the operand. */
        public Compare equalTo(long number) {
            return is(Relation.EQUAL, number);
        }

        /** Returns the condition that the attribute differs from the operand. */
        public Compare notEqualTo(long number) {
            return is(Relation.NOT_EQUAL, number);
        }

        /** Returns the condition that the attribute is greater than the operand. */
        public Compare greaterThan(long number) {
            return is(Relation.GREATER, number);
        }

        /** Returns the condition that the attribute is less than the operand. */
        public Compare lessThan(long number) {
            return is(Relation.LESS, number);
        }

        /** Returns the condition that the attribute has this relation to the operand. */
        public Compare is(Relation relation, long number) {
            return new Compare(keys, target, relation, number, Bytes.EMPTY);
        }
    }

    /** An incomplete comparison of a value. Its methods add the relation and the operand. */
    public record OfValue(KeyRange keys) {
        /** Returns the condition that the attribute equals the operand. */
        public Compare equalTo(String value) {
            return is(Relation.EQUAL, Bytes.of(value));
        }

        /** Returns the condition that the attribute equals the operand. */
        public Compare equalTo(byte[] value) {
            return is(Relation.EQUAL, Bytes.of(value));
        }

        /** Returns the condition that the attribute differs from the operand. */
        public Compare notEqualTo(String value) {
            return is(Relation.NOT_EQUAL, Bytes.of(value));
        }

        /** Returns the condition that the attribute has this relation to the operand. */
        public Compare is(Relation relation, Bytes value) {
            return new Compare(keys, Target.VALUE, relation, 0, value);
        }
    }
}
