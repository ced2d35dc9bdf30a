package io.ratiskv.jepsen.cluster;

import io.ratiskv.jepsen.fault.Commands;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One of the {@link Hosts}: a network namespace with its own address and packet filter. The filter either drops
 * incoming packets, so that connections hang as on a cut cable, or answers them with a reset, as a firewall does.
 *
 * <p>Any thread may call it, but only one at a time.
 */
public final class Host {
    /** The packet filter. The set elements and the loss rule count the packets that they stop. */
    private static final String FILTER = """
            table inet rkv {
              set deaf {
                type ipv4_addr
                counter
              }
              set rejected {
                type ipv4_addr
                counter
              }
              chain in {
                type filter hook input priority 0; policy accept;
                ip saddr @deaf drop
                tcp dport { %d, %d } ip saddr @rejected reject with tcp reset
              }
              chain loss {
                type filter hook input priority 1; policy accept;
              }
            }
            """.formatted(Hosts.CLIENT_PORT, Hosts.RAFT_PORT);

    private final String namespace;
    private volatile String address;

    Host(String namespace, String address) {
        this.namespace = namespace;
        this.address = address;
    }

    /** Name of the namespace. */
    public String namespace() {
        return namespace;
    }

    /** Its address. */
    public String address() {
        return address;
    }

    /** Installs the filter. It maps each proxy's address to its member's own, so that members bypass the proxies. */
    void setUp(List<String> proxied, List<String> own) {
        StringBuilder rules = new StringBuilder(FILTER);
        if (!proxied.isEmpty()) {
            rules.append("table ip rkvnat {\n chain out {\n type nat hook output priority -100; policy accept;\n");
            for (int i = 0; i < proxied.size(); i++) {
                rules.append("ip daddr ")
                        .append(proxied.get(i))
                        .append(" dnat to ")
                        .append(own.get(i))
                        .append("\n");
            }
            rules.append(" }\n}\n");
        }
        nft(rules.toString());
    }

    /** Drops all packets from this address; packets to it still arrive there. */
    public void dropFrom(String from) {
        nft("add element inet rkv deaf { " + from + " }\n");
    }

    /** Accepts packets from it again. */
    public void acceptFrom(String from) {
        nft("delete element inet rkv deaf { " + from + " }\n");
    }

    /** Packets from this address that were dropped since {@link #dropFrom}. */
    public long droppedFrom(String from) {
        return packets("deaf", from);
    }

    /** Resets and refuses the connections that this address opens to this host; those in the other direction work. */
    public void rejectFrom(String from) {
        nft("add element inet rkv rejected { " + from + " }\n");
    }

    /** Accepts its connections again; returns how many packets were rejected since {@link #rejectFrom}. */
    public long stopRejecting(String from) {
        long rejected = packets("rejected", from);
        nft("delete element inet rkv rejected { " + from + " }\n");
        return rejected;
    }

    private long packets(String set, String from) {
        Matcher element = Pattern.compile(Pattern.quote(from) + " counter packets (\\d+)")
                .matcher(nft("list set inet rkv " + set + "\n"));
        return element.find() ? Long.parseLong(element.group(1)) : 0;
    }

    /** Drops this fraction, from 0 to 1, of the packets from other hosts. */
    public void lose(double share) {
        // The generator's numbers end below 1000, and nft refuses to compare with 1000.
        long permille = Math.round(share * 1000);
        String which = permille >= 1000 ? "" : "numgen random mod 1000 < " + permille;
        nft("flush chain inet rkv loss\nadd rule inet rkv loss iif != lo " + which + " counter drop\n");
    }

    /** Packets lost since {@link #lose}. */
    public long lost() {
        Matcher rule = Pattern.compile("counter packets (\\d+)").matcher(nft("list chain inet rkv loss\n"));
        return rule.find() ? Long.parseLong(rule.group(1)) : 0;
    }

    /** Loses nothing any more. */
    public void loseNothing() {
        nft("flush chain inet rkv loss\n");
    }

    /** Limits what this host sends, for as long as it exists. */
    public void limitRate(int megabitsPerSecond) {
        Commands.feed(
                "qdisc replace dev eth0 root tbf rate " + megabitsPerSecond + "mbit burst 32k latency 50ms\n",
                List.of("tc", "-n", namespace, "-batch", "-"));
    }

    /** Accepts all packets and loses none. */
    public void open() {
        nft("flush set inet rkv deaf\nflush set inet rkv rejected\nflush chain inet rkv loss\n");
    }

    /** Takes the host's network interface down. */
    void disconnect() {
        ip("link set eth0 down\n");
    }

    /** Brings the host's network interface up with this address. */
    void connectAt(String newAddress) {
        ip("link set eth0 down\nlink set eth0 address " + macAddress(newAddress) + "\naddr flush dev eth0\naddr add "
                + newAddress + "/24 dev eth0\nlink set eth0 up\n");
        address = newAddress;
    }

    /**
     * Derives the MAC address from the IP address. Other hosts cache the mapping for half a minute, and the single
     * announcement that a host sends when it takes over an address may be lost.
     */
    private static String macAddress(String ipAddress) {
        return Stream.of(ipAddress.split("\\."))
                .map(number -> String.format("%02x", Integer.parseInt(number)))
                .collect(Collectors.joining(":", "02:00:", ""));
    }

    private void ip(String script) {
        Commands.feed(script, List.of("ip", "-n", namespace, "-batch", "-"));
    }

    private String nft(String script) {
        return Commands.feed(script, List.of("ip", "netns", "exec", namespace, "nft", "-f", "-"));
    }

    @Override
    public String toString() {
        return namespace;
    }
}
