package io.ratiskv.spring.internal.support;

import io.ratiskv.client.internal.defaults.Defaults;
import io.ratiskv.spring.KvProperties;
import io.ratiskv.spring.internal.frameworks.FrameworkName;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Refuses or reports the writes to the store that would survive the rollback of the caller's transaction. */
public final class DualWrites {
    private static final Logger LOG = LoggerFactory.getLogger("io.ratiskv.spring.DualWrites");
    private static final ClassLoader LOADER = DualWrites.class.getClassLoader();
    private static final boolean HAS_SPRING =
            ClassUtils.isPresent("org.springframework.transaction.TransactionStatus", LOADER);
    private static final String SETTING = "ratis-kv.transactions.refuse-dual-writes";
    private static final int CALL_SITES_MAX = 1_000;

    private static final Predicate<String> IS_LIBRARY = startsWith("java\\.|org\\.springframework\\."
            + "|io\\.ratiskv\\.(spring\\.(internal\\.|KvTemplate\\b)|transactions\\.saga\\.Sagas\\b)");

    private static final String REMEDY = " Do it after the commit, or send a message with KvOutbox and do it in the"
            + " listener. In the service that starts a global transaction, KvTemplate takes part in it, and so does"
            + " Sagas.start with ratis-kv.defaults=0.5 or " + SETTING + "=true. If a separate commit is intended,"
            + " call separately() first.";

    private final boolean refuses;
    private final CurrentTransaction global;
    private final Set<String> reported = new HashSet<>();

    public DualWrites(KvProperties properties, ObjectProvider<Defaults> defaults, CurrentTransaction global) {
        Boolean chosen = properties.transactions().refuseDualWrites();
        this.refuses = chosen != null
                ? chosen
                : defaults.getIfAvailable(() -> Defaults.parse(properties.defaults()))
                        .selects(Defaults.Change.REFUSE_DUAL_WRITES, SETTING);
        this.global = global;
    }

    public boolean refuses() {
        return refuses;
    }

    /** Called before a method commits on its own. Throws {@link IllegalStateException} to refuse it. */
    public void check(String method) {
        global.checkWrite(method);
        if (global.get().isEmpty() && !(HAS_SPRING && Local.canRollBack())) {
            return;
        }
        if (refuses) {
            throw new IllegalStateException(method + " is refused and has changed nothing, because it would survive"
                    + " the rollback of the current transaction." + REMEDY);
        }
        warnOnce(method + " at "
                + innermostFrame(at -> !IS_LIBRARY.test(describe(at)))
                        .map(DualWrites::describe)
                        .orElse("an unknown place")
                + " commits at once, and survives the rollback of the current transaction." + REMEDY);
    }

    public synchronized void warnOnce(String text) {
        if (reported.size() < CALL_SITES_MAX && reported.add(text)) {
            LOG.warn(
                    "{} {}",
                    text,
                    reported.size() < CALL_SITES_MAX ? "This is logged once." : "No further call sites are logged.");
        }
    }

    private static Predicate<String> startsWith(String regex) {
        return Pattern.compile("^(" + regex + ")").asPredicate();
    }

    private static Optional<StackWalker.StackFrame> innermostFrame(Predicate<StackWalker.StackFrame> filter) {
        return StackWalker.getInstance().walk(all -> all.filter(filter).findFirst());
    }

    private static String describe(StackWalker.StackFrame at) {
        return at.getClassName() + "." + at.getMethodName() + ":" + at.getLineNumber();
    }

    /** A separate class, because {@code spring-tx} is optional. */
    private static final class Local {
        private static final String TEST = "org.springframework.test.context.transaction.TestTransaction";
        private static final boolean HAS_TESTS = ClassUtils.isPresent(TEST, LOADER);
        private static final Predicate<String> IS_OWN_CALLBACK =
                startsWith("io\\.ratiskv\\.transactions\\.(Callbacks\\.|Synchronizations\\.complete)");

        /** Spring's state is the same before and after a commit; only the stack shows that a callback is running. */
        private static boolean isAfterEnd(StackWalker.StackFrame frame) {
            return FrameworkName.AFTER_COMMIT.matches(frame)
                    || FrameworkName.AFTER_COMPLETION.matches(frame)
                    || FrameworkName.AFTER_SESSION.matches(frame)
                    || IS_OWN_CALLBACK.test(describe(frame));
        }

        static boolean canRollBack() {
            return TransactionSynchronizationManager.isActualTransactionActive()
                    && TransactionSynchronizationManager.isSynchronizationActive()
                    && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                    && innermostFrame(at -> isAfterEnd(at)
                                    || FrameworkName.ANNOTATED_SCOPE.matches(at)
                                    || FrameworkName.TEMPLATE_SCOPE.matches(at))
                            .filter(Local::isAfterEnd)
                            .isEmpty()
                    && !isOnlyOfTest();
        }

        /** The transaction around a test does not exist in production, unlike that of a method which the test calls. */
        private static boolean isOnlyOfTest() {
            try {
                return HAS_TESTS
                        && Boolean.TRUE.equals(Class.forName(TEST, true, LOADER)
                                .getMethod("isActive")
                                .invoke(null))
                        && TransactionAspectSupport.currentTransactionStatus().isReadOnly();
            } catch (NoTransactionException outsideTransactionalMethod) {
                return true;
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot determine whether a test manages the transaction", e);
            }
        }
    }
}
