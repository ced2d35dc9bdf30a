package io.ratiskv.spring.internal.transaction;

import io.ratiskv.transactions.TransactionHeaders;
import io.ratiskv.transactions.internal.jdbc.UnjoinedRequest;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Enumeration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * In a service that does not join transactions, refuses a request of one at its first write. The header alone is no
 * reason: a handler may only read, pass the header on, or call {@code Transactions.join} itself.
 */
final class UnjoinedRequestFilter extends OncePerRequestFilter {
    private static final Logger LOG = LoggerFactory.getLogger(UnjoinedRequestFilter.class);
    private static final String REASON =
            "a write is refused, because the request belongs to a global transaction that this service does not join:"
                    + " set ratis-kv.transactions.join=true, or send the request without the header "
                    + TransactionHeaders.TRANSACTION;

    private final CurrentGlobalTransaction current;

    UnjoinedRequestFilter(CurrentGlobalTransaction current) {
        this.current = current;
    }

    /** An earlier filter of the application may have joined. */
    @Override
    protected boolean shouldNotFilter(HttpServletRequest request) {
        return request.getHeader(TransactionHeaders.TRANSACTION) == null
                || current.get().isPresent();
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        UnjoinedRequest unjoined = UnjoinedRequest.enter(REASON);
        try (unjoined) {
            chain.doFilter(new ObservedRequest(request), response);
        } catch (ServletException | RuntimeException e) {
            if (!unjoined.hasTriedToWrite() || response.isCommitted()) {
                throw e;
            }
            LOG.debug("The handler has failed after a refused write", e);
        }
        if (unjoined.hasTriedToWrite()) {
            LOG.warn("{} {}: {}", request.getMethod(), request.getRequestURI(), REASON);
            if (!response.isCommitted()) {
                // Spring Boot's error page would omit the reason.
                response.reset();
                response.setStatus(HttpServletResponse.SC_BAD_REQUEST);
                response.setContentType("text/plain");
                response.getWriter().write(REASON);
            }
        }
    }

    /** A handler that asks for the header by name knows of the transaction, and may write before it joins. */
    private static final class ObservedRequest extends HttpServletRequestWrapper {
        /** Whether the next read belongs to code that copies or logs all headers. */
        private boolean isListing;

        ObservedRequest(HttpServletRequest request) {
            super(request);
        }

        @Override
        public Enumeration<String> getHeaderNames() {
            isListing = true;
            return super.getHeaderNames();
        }

        @Override
        public @Nullable String getHeader(String name) {
            reading(name);
            return super.getHeader(name);
        }

        @Override
        public Enumeration<String> getHeaders(String name) {
            reading(name);
            return super.getHeaders(name);
        }

        private void reading(String name) {
            if (TransactionHeaders.TRANSACTION.equalsIgnoreCase(name)) {
                if (!isListing) {
                    UnjoinedRequest.permitWrites();
                }
                isListing = false;
            }
        }
    }
}
