package io.ratiskv.spring.internal.support;

import io.ratiskv.spring.internal.frameworks.FrameworkName;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Refuses the writes to the store that would survive the rollback of the caller's transaction. */
public final class DualWrites {
    private static final ClassLoader LOADER = DualWrites.class.getClassLoader();
    private static final boolean HAS_SPRING =
            ClassUtils.isPresent("org.springframework.transaction.TransactionStatus", LOADER);

    private final CurrentTransaction global;

    public DualWrites(CurrentTransaction global) {
        this.global = global;
    }

    /** Called before a method commits on its own. Throws {@link IllegalStateException} to refuse it. */
    public void check(String method) {
        global.checkWrite(method);
        if (global.get().isPresent() || (HAS_SPRING && Local.canRollBack())) {
            throw new IllegalStateException(method + " is refused and has changed nothing, because it would survive"
                    + " the rollback of the current transaction. Do it after the commit, or send a message with"
                    + " KvOutbox and do it in the listener. In the service that starts a global transaction,"
                    + " KvTemplate and Sagas.start take part in it. If a separate commit is intended, call"
                    + " separately() first.");
        }
    }

    /** A separate class, because {@code spring-tx} is optional. */
    private static final class Local {
        private static final String TEST = "org.springframework.test.context.transaction.TestTransaction";
        private static final boolean HAS_TESTS = ClassUtils.isPresent(TEST, LOADER);
        private static final Predicate<String> IS_OWN_CALLBACK = Pattern.compile(
                        "^io\\.ratiskv\\.transactions\\.(Callbacks\\.|Synchronizations\\.complete)")
                .asPredicate();

        /** Spring's state is the same before and after a commit; only the stack shows that a callback is running. */
        private static boolean isAfterEnd(StackWalker.StackFrame frame) {
            return FrameworkName.AFTER_COMMIT.matches(frame)
                    || FrameworkName.AFTER_COMPLETION.matches(frame)
                    || FrameworkName.AFTER_SESSION.matches(frame)
                    || IS_OWN_CALLBACK.test(frame.getClassName() + "." + frame.getMethodName());
        }

        static boolean canRollBack() {
            return TransactionSynchronizationManager.isActualTransactionActive()
                    && TransactionSynchronizationManager.isSynchronizationActive()
                    && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                    && StackWalker.getInstance()
                            .walk(frames -> frames.filter(at -> isAfterEnd(at)
                                            || FrameworkName.ANNOTATED_SCOPE.matches(at)
                                            || FrameworkName.TEMPLATE_SCOPE.matches(at))
                                    .findFirst())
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
