package io.ratiskv.protocol.tls;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** One ASN.1 element in DER. Supports only what is needed to tell file formats apart and to convert a key to PKCS#8. */
final class Der {
    static final int INTEGER = 0x02;
    static final int OCTET_STRING = 0x04;
    static final int OBJECT_IDENTIFIER = 0x06;
    static final int SEQUENCE = 0x30;
    static final int CONTEXT_0 = 0xa0;

    private static final int LONG_FORM = 0x80;
    private static final int LENGTH_BYTES_MAX = 3;

    private final int tag;
    private final byte[] content;

    Der(int tag, byte[] content) {
        this.tag = tag;
        this.content = content;
    }

    static Der sequence(Der... elements) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (Der element : elements) {
            content.writeBytes(element.encoded());
        }
        return new Der(SEQUENCE, content.toByteArray());
    }

    /** The fields of the sequence with which these bytes start; empty if they do not start with one. */
    static List<Der> fieldsOf(byte[] bytes) {
        List<Der> elements = parse(bytes);
        return elements.isEmpty() || !elements.get(0).is(SEQUENCE)
                ? List.of()
                : elements.get(0).children();
    }

    /** Reads elements up to the end of the bytes or to the first malformed one. */
    private static List<Der> parse(byte[] bytes) {
        List<Der> elements = new ArrayList<>();
        int position = 0;
        while (position + 2 <= bytes.length) {
            int tag = bytes[position++] & 0xff;
            int length = bytes[position++] & 0xff;
            if (length >= LONG_FORM) {
                int lengthBytes = length - LONG_FORM;
                if (lengthBytes == 0 || lengthBytes > LENGTH_BYTES_MAX || lengthBytes > bytes.length - position) {
                    break;
                }
                length = 0;
                for (int i = 0; i < lengthBytes; i++) {
                    length = (length << 8) | (bytes[position++] & 0xff);
                }
            }
            if (length > bytes.length - position) {
                break;
            }
            elements.add(new Der(tag, Arrays.copyOfRange(bytes, position, position + length)));
            position += length;
        }
        return elements;
    }

    boolean is(int wantedTag) {
        return tag == wantedTag;
    }

    List<Der> children() {
        return parse(content);
    }

    byte[] encoded() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (content.length < LONG_FORM) {
            out.write(content.length);
        } else {
            int lengthBytes = (Integer.SIZE - Integer.numberOfLeadingZeros(content.length) + 7) / 8;
            out.write(LONG_FORM + lengthBytes);
            for (int i = lengthBytes - 1; i >= 0; i--) {
                out.write(content.length >>> (8 * i));
            }
        }
        out.writeBytes(content);
        return out.toByteArray();
    }
}
