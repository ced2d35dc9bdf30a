package io.ratiskv.spring.internal.transaction;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.transactions.Joined;
import io.ratiskv.transactions.TransactionHeaders;
import io.ratiskv.transactions.Transactions;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Collections;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.web.filter.OncePerRequestFilter;
import org.springframework.web.util.ContentCachingResponseWrapper;

/**
 * Runs an HTTP request in the global transaction that its header names. The response is buffered until the work is
 * prepared, because it carries the vote in a header. If the response has an error status or comes from an exception
 * handler, it has no vote, and the work is rolled back.
 *
 * <p>A redirect cannot take part either. The client would follow it with the same header, and apply the vote of the
 * second request to both.
 */
final class TransactionFilter extends OncePerRequestFilter {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionFilter.class);

    private final Transactions transactions;

    TransactionFilter(Transactions transactions) {
        this.transactions = transactions;
    }

    /** Signals that the request has produced an error response, so its work must be rolled back. */
    private static final class ErrorResponseException extends Exception {
        private static final long serialVersionUID = 1;

        ErrorResponseException() {
            super("the response reports an error", null, false, false);
        }
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        String header = request.getHeader(TransactionHeaders.TRANSACTION);
        if (header == null) {
            chain.doFilter(request, response);
            return;
        }
        ContentCachingResponseWrapper buffered = new BufferedResponse(response);
        boolean[] started = new boolean[1];
        try {
            Joined<Boolean> done = join(header, () -> {
                started[0] = true;
                chain.doFilter(new SynchronousRequest(request), buffered);
                if (request.isAsyncStarted()) { // A servlet can unwrap the request.
                    throw new ServletException(request.getRequestURI()
                            + " responds from another thread, so it cannot take part in a transaction");
                }
                if (isRedirect(buffered.getStatus())) {
                    buffered.reset();
                    refuseRedirect(buffered);
                }
                if (buffered.getStatus() >= HttpServletResponse.SC_BAD_REQUEST) {
                    throw new ErrorResponseException();
                }
                Optional<Object> failure = handledException(request);
                if (failure.isPresent()) {
                    LOG.warn(
                            "{} {} is rolled back despite its status {}, because it ended with {}",
                            request.getMethod(),
                            request.getRequestURI(),
                            buffered.getStatus(),
                            failure.get().getClass().getName());
                    throw new ErrorResponseException();
                }
            });
            buffered.setHeader(TransactionHeaders.VOTE, done.vote());
        } catch (ErrorResponseException refused) {
            LOG.debug("{} {} is rolled back", request.getMethod(), request.getRequestURI(), refused);
        } catch (InvalidArgumentException wrong) {
            if (started[0]) {
                throw wrong;
            }
            LOG.warn("{} {} is rejected: {}", request.getMethod(), request.getRequestURI(), wrong.getMessage());
            response.sendError(HttpServletResponse.SC_BAD_REQUEST, wrong.getMessage());
            return;
        }
        buffered.copyBodyToResponse();
    }

    /** The exception that an exception handler has turned into a response, as Spring MVC and Spring Boot record it. */
    private static Optional<Object> handledException(HttpServletRequest request) {
        return Collections.list(request.getAttributeNames()).stream()
                .filter(name ->
                        name.endsWith(".DispatcherServlet.EXCEPTION") || name.endsWith(".DefaultErrorAttributes.ERROR"))
                .map(request::getAttribute)
                .filter(Throwable.class::isInstance)
                .findFirst();
    }

    private static boolean isRedirect(int status) {
        return status >= HttpServletResponse.SC_MULTIPLE_CHOICES
                && status < HttpServletResponse.SC_BAD_REQUEST
                && status != HttpServletResponse.SC_NOT_MODIFIED;
    }

    private static void refuseRedirect(HttpServletResponse buffered) throws IOException {
        LOG.warn("A request in a global transaction is rolled back, because its response is a redirect");
        buffered.sendError(
                HttpServletResponse.SC_INTERNAL_SERVER_ERROR, "a redirect cannot take part in a transaction");
    }

    /** Refuses before a handler's {@code Callable} or stream runs on another thread, where it would commit. */
    private static final class SynchronousRequest extends HttpServletRequestWrapper {
        SynchronousRequest(HttpServletRequest request) {
            super(request);
        }

        @Override
        public AsyncContext startAsync() {
            throw new IllegalStateException(
                    getRequestURI() + " responds from another thread, so it cannot take part in a transaction");
        }

        @Override
        public AsyncContext startAsync(ServletRequest request, ServletResponse response) {
            return startAsync();
        }
    }

    /** Buffers the response and rejects redirects, which the container would send before the filter sees them. */
    private static final class BufferedResponse extends ContentCachingResponseWrapper {
        BufferedResponse(HttpServletResponse response) {
            super(response);
        }

        @Override
        public void sendRedirect(String location) throws IOException {
            refuseRedirect(this);
        }

        @Override
        public void sendRedirect(String location, int status) throws IOException {
            refuseRedirect(this);
        }

        @Override
        public void sendRedirect(String location, boolean clearBuffer) throws IOException {
            refuseRedirect(this);
        }

        @Override
        public void sendRedirect(String location, int status, boolean clearBuffer) throws IOException {
            refuseRedirect(this);
        }
    }

    private interface Work {
        void run() throws ServletException, IOException, ErrorResponseException;
    }

    private Joined<Boolean> join(String header, Work work)
            throws ServletException, IOException, ErrorResponseException {
        try {
            return transactions.<Boolean, Exception>join(header, t -> {
                work.run();
                return true;
            });
        } catch (ServletException | IOException | ErrorResponseException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new ServletException(e);
        }
    }
}
