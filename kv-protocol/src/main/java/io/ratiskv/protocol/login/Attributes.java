package io.ratiskv.protocol.login;

import java.util.Base64;

/** Reads the attributes of one SCRAM message in their order: {@code r=nonce,s=salt,i=4096}. */
final class Attributes {
    private static final int CHARACTERS_MAX = 4_096;

    private final String[] attributes;
    private int next;

    Attributes(String message) throws ScramException {
        if (message.length() > CHARACTERS_MAX) {
            throw new ScramException("a SCRAM message has at most " + CHARACTERS_MAX + " characters");
        }
        this.attributes = message.split(",", -1);
    }

    /**
     * The value of the next attribute, which must have this name: so an extension that must be understood is refused.
     */
    String next(char name) throws ScramException {
        String attribute = next < attributes.length ? attributes[next] : "";
        if (attribute.length() < 2 || attribute.charAt(0) != name || attribute.charAt(1) != '=') {
            throw new ScramException("the SCRAM message lacks the attribute " + name);
        }
        next++;
        return attribute.substring(2);
    }

    byte[] nextBytes(char name) throws ScramException {
        try {
            return Base64.getDecoder().decode(next(name));
        } catch (IllegalArgumentException e) {
            throw new ScramException("the SCRAM attribute " + name + " is not in Base64");
        }
    }
}
