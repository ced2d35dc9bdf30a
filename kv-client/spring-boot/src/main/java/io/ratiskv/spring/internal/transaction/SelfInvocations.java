package io.ratiskv.spring.internal.transaction;

import io.ratiskv.spring.KvTransactional;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/**
 * Warns of methods that reach a {@link KvTransactional} method of their own class without a transaction. It only warns,
 * because the bytecode does not show whether the caller is already in a transaction.
 */
final class SelfInvocations extends ClassVisitor {
    private static final Logger LOG = LoggerFactory.getLogger(KvTransactional.class);

    private final String owner;
    /** The methods of the class that each one calls or refers to, by name and descriptor. */
    private final Map<String, Set<String>> calls = new HashMap<>();

    private final Set<String> entryPoints = new HashSet<>();

    private SelfInvocations(Class<?> type) {
        super(SpringAsmInfo.ASM_VERSION);
        this.owner = Type.getInternalName(type);
    }

    static void warn(Class<?> type, List<TransactionalMethod> methods) {
        // A field of its own type is the usual way to call through the proxy.
        if (methods.isEmpty() || Stream.of(type.getDeclaredFields()).anyMatch(field -> field.getType() == type)) {
            return;
        }
        SelfInvocations scan = new SelfInvocations(type);
        try (InputStream code = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
            new ClassReader(code).accept(scan, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        } catch (IOException | IllegalArgumentException unreadable) {
            LOG.debug("{} cannot be searched for calls that bypass its proxy", type.getName(), unreadable);
            return;
        }
        scan.report(type, methods);
    }

    private void report(Class<?> type, List<TransactionalMethod> methods) {
        Set<String> transactional = methods.stream()
                .map(each -> each.method().getName() + Type.getMethodDescriptor(each.method()))
                .collect(Collectors.toSet());
        entryPoints.removeAll(transactional);
        for (String caller : entryPoints) {
            Set<String> reached = new HashSet<>();
            follow(caller, transactional, reached);
            reached.retainAll(transactional);
            reached.forEach(callee -> LOG.warn(
                    "{}.{} calls the @KvTransactional method {} of its own class, which bypasses the proxy"
                            + " and starts no transaction. Annotate the caller, or move the method to another bean.",
                    type.getSimpleName(),
                    caller.substring(0, caller.indexOf('(')),
                    callee.substring(0, callee.indexOf('('))));
        }
    }

    private void follow(String method, Set<String> transactional, Set<String> reached) {
        if (reached.add(method) && !transactional.contains(method)) {
            calls.getOrDefault(method, Set.of()).forEach(callee -> follow(callee, transactional, reached));
        }
    }

    @Override
    public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] thrown) {
        if ((access & (Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC)) == 0) {
            entryPoints.add(name + descriptor);
        }
        Set<String> callees = calls.computeIfAbsent(name + descriptor, any -> new HashSet<>());
        return new MethodVisitor(api) {
            @Override
            public void visitMethodInsn(
                    int opcode, String type, String callee, String parameters, boolean isInterface) {
                if (type.equals(owner)) {
                    callees.add(callee + parameters);
                }
            }

            @Override
            public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
                for (Object argument : arguments) {
                    if (argument instanceof Handle lambda && lambda.getOwner().equals(owner)) {
                        callees.add(lambda.getName() + lambda.getDesc());
                    }
                }
            }
        };
    }
}
