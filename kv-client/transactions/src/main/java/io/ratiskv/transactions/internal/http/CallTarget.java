package io.ratiskv.transactions.internal.http;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names the request for which a caller expects a vote. A service that forwards all its headers expects none, and its
 * request then has the target of another. A host without a port is omitted, because a load balancer may replace it.
 */
public final class CallTarget {
    public static final String HEADER = "Ratis-Kv-Target";

    private static final Pattern OMITTED = Pattern.compile("^\\w+://([^/?#]*@)?([^/?#:]*+(?!:))?|[?#].*");

    private CallTarget() {}

    public static String of(String url) {
        String target = OMITTED.matcher(url).replaceAll("");
        return URLEncoder.encode(target.contains("/") ? target : target + "/", StandardCharsets.UTF_8);
    }

    public static boolean matches(@Nullable String target, @Nullable String host, String path) {
        return of(path).equals(target) || of(host + path).equals(target);
    }
}
