package io.ratiskv.spring.internal.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;

/** Converts between an instance and its payload in the registry, such as {@code http://10.0.0.1:8080?zone=a}. */
final class Instance {
    /** {@link URI} does not accept the underscores in the host names of containers. */
    private static final Pattern PAYLOAD = Pattern.compile(
            "(?:(https?)://)?([\\w.-]+|\\[[\\w:.%]+])(?::(\\d{1,5}))?/?(?:\\?((?:[^%]|%\\p{XDigit}{2})*+))?");

    private Instance() {}

    static String addressOf(ServiceInstance instance) {
        String host = instance.getHost();
        return (instance.isSecure() ? "https://" : "http://") + (host.matches("[^\\[].*:.*") ? "[" + host + "]" : host)
                + ":" + instance.getPort();
    }

    static String payloadOf(ServiceInstance instance) {
        String query = new TreeMap<>(instance.getMetadata() == null ? Map.<String, String>of() : instance.getMetadata())
                .entrySet().stream()
                        .map(entry -> URLEncoder.encode(entry.getKey(), UTF_8) + "="
                                + URLEncoder.encode(entry.getValue(), UTF_8))
                        .collect(joining("&"));
        return addressOf(instance) + (query.isEmpty() ? "" : "?" + query);
    }

    /** Returns empty if the payload is not an address with a scheme or a port. */
    static Optional<ServiceInstance> parse(String service, String id, String payload) {
        Matcher parts = PAYLOAD.matcher(payload.strip());
        if (!parts.matches() || (parts.group(1) == null && parts.group(3) == null)) {
            return Optional.empty();
        }
        Map<String, String> metadata = new TreeMap<>();
        for (String pair :
                parts.group(4) == null ? new String[0] : parts.group(4).split("&", -1)) {
            String[] sides = pair.split("=", 2);
            metadata.put(
                    URLDecoder.decode(sides[0], UTF_8), sides.length == 1 ? "" : URLDecoder.decode(sides[1], UTF_8));
        }
        boolean isSecure = "https".equals(parts.group(1));
        int port = parts.group(3) != null ? Integer.parseInt(parts.group(3)) : isSecure ? 443 : 80;
        return Optional.of(new DefaultServiceInstance(
                id, service, parts.group(2), port, isSecure, Collections.unmodifiableMap(metadata)));
    }
}
