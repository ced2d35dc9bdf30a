package io.ratiskv.protocol.console;

import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An IPv4 or IPv6 address, or a range of them in CIDR notation. Never resolves host names. Immutable. */
public final class AddressRange {
    private static final Pattern FORMAT = Pattern.compile("([0-9a-fA-F:.]+)(?:/([0-9]{1,3}))?");

    private final String text;
    private final int addressBytes;
    private final int hostBits;
    private final BigInteger network;

    private AddressRange(String text, byte[] address, int hostBits) {
        this.text = text;
        this.addressBytes = address.length;
        this.hostBits = hostBits;
        this.network = new BigInteger(1, address).shiftRight(hostBits);
    }

    /** Parses text such as {@code 10.0.0.7}, {@code 10.0.0.0/8} or {@code fd00::/8}; empty if it is malformed. */
    public static Optional<AddressRange> parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        InetAddress first = parts.matches() ? NetUtil.createInetAddressFromIpAddressString(parts.group(1)) : null;
        if (first == null) {
            return Optional.empty();
        }
        byte[] address = first.getAddress();
        int hostBits = parts.group(2) == null ? 0 : address.length * Byte.SIZE - Integer.parseInt(parts.group(2));
        return hostBits < 0 ? Optional.empty() : Optional.of(new AddressRange(text, address, hostBits));
    }

    public boolean contains(InetAddress address) {
        byte[] bytes = address.getAddress();
        return bytes.length == addressBytes
                && new BigInteger(1, bytes).shiftRight(hostBits).equals(network);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AddressRange range && text.equals(range.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    /** The text that it was parsed from. */
    @Override
    public String toString() {
        return text;
    }
}
