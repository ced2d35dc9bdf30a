package io.ratiskv.spring.internal.listener;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Codec;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.Transaction;
import io.ratiskv.spring.KvHeader;
import io.ratiskv.spring.KvJson;
import io.ratiskv.spring.KvRoutingKey;
import io.ratiskv.spring.KvSetupException;
import io.ratiskv.spring.UndecodableMessageException;
import io.ratiskv.spring.internal.support.Payloads;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.ConversionService;

/** Checks the parameters of a queue listener at startup, and produces its arguments from messages. Thread-safe. */
final class MessageArguments {
    private static final ConversionService CONVERSIONS = ApplicationConversionService.getSharedInstance();

    /** A parameter of these types is a mistake, not a body. */
    private static final Set<String> FRAMEWORK_PACKAGES =
            Set.of("io.ratiskv.client", "io.ratiskv.transactions", "org.springframework.messaging");

    private static final String SPRING_HEADER = "org.springframework.messaging.handler.annotation.Header";

    private interface Argument {
        @Nullable
        Object of(List<ReceivedMessage> messages, Transaction tx);
    }

    private final ListenerMethod method;
    private final Supplier<KvJson> json;
    private final List<Argument> arguments = new ArrayList<>();
    private final List<Type> bodies = new ArrayList<>();
    private boolean takesOne;
    private boolean takesBatch;

    /**
     * @param placeholders resolves {@code ${...}}
     * @param json not called before {@link #requireMapper}, because the mapper may depend on the listener's bean
     * @throws KvSetupException if a parameter is not supported
     */
    MessageArguments(ListenerMethod method, UnaryOperator<String> placeholders, Supplier<KvJson> json) {
        this.method = method;
        this.json = json;
        method.parameters().forEach(parameter -> arguments.add(argument(parameter, placeholders)));
        if (takesOne && takesBatch) {
            throw unsupported();
        }
        if (bodies.size() > 1 && needsJson()) {
            throw method.refusal(
                    "has several parameters for the body.",
                    "Keep one, and mark the others with @KvHeader or @KvRoutingKey. ReceivedMessage has the raw body.");
        }
    }

    boolean isBatch() {
        return takesBatch;
    }

    /** @throws KvSetupException if the body is JSON and the application has no mapper */
    void requireMapper() {
        if (needsJson()) {
            Objects.requireNonNull(json.get());
        }
    }

    private boolean needsJson() {
        return bodies.stream().anyMatch(Payloads::isJson);
    }

    /** @throws UndecodableMessageException if one of the messages does not fit */
    Object[] of(List<ReceivedMessage> messages, Transaction tx) {
        return arguments.stream().map(argument -> argument.of(messages, tx)).toArray();
    }

    private Argument argument(MethodParameter parameter, UnaryOperator<String> placeholders) {
        ResolvableType type = method.typeOf(parameter);
        if (Stream.of(parameter.getParameterAnnotations())
                .anyMatch(annotation -> annotation.annotationType().getName().startsWith(SPRING_HEADER))) {
            throw method.refusal("has a parameter with @Header of Spring Messaging.", "Use @KvHeader.");
        }
        KvHeader header = parameter.getParameterAnnotation(KvHeader.class);
        if (header != null) {
            return single(header(placeholders.apply(header.value()), header.required(), type));
        }
        if (parameter.hasParameterAnnotation(KvRoutingKey.class)) {
            if (type.toClass() != String.class) {
                throw unsupported();
            }
            return single(ReceivedMessage::routingKey);
        }
        if (type.toClass() == Transaction.class) {
            return (messages, tx) -> tx;
        }
        if (type.toClass() == List.class) {
            takesBatch = true;
            Function<ReceivedMessage, Object> element = content(type.getGeneric(0));
            return (messages, tx) -> messages.stream().map(element).toList();
        }
        if (Collection.class.isAssignableFrom(type.toClass())) {
            throw method.refusal(
                    "takes " + type + ", which could be a batch or one body.",
                    "Use List for a batch, or an array for a body that is a JSON array.");
        }
        return single(content(type));
    }

    private Argument single(Function<ReceivedMessage, ? extends @Nullable Object> value) {
        takesOne = true;
        return (messages, tx) -> value.apply(messages.get(0));
    }

    private Function<ReceivedMessage, Object> content(ResolvableType declared) {
        Class<?> raw = declared.toClass();
        if (raw == ReceivedMessage.class) {
            return message -> message;
        }
        if (raw != Bytes.class && FRAMEWORK_PACKAGES.contains(raw.getPackageName())) {
            throw unsupported();
        }
        Type type = method.payloadType(declared);
        bodies.add(type);
        return message -> {
            Codec<Object> codec = Payloads.codec(type, json);
            try {
                return codec.decode(message.body().toArray());
            } catch (IllegalArgumentException malformed) {
                throw new UndecodableMessageException(
                        "the body is not a valid " + type.getTypeName() + ": " + malformed.getMessage(), malformed);
            }
        };
    }

    private Function<ReceivedMessage, @Nullable Object> header(String name, boolean required, ResolvableType declared) {
        boolean isOptional = declared.toClass() == Optional.class;
        Class<?> type = (isOptional ? declared.getGeneric(0) : declared).toClass();
        if (!CONVERSIONS.canConvert(String.class, type) || Collection.class.isAssignableFrom(type)) {
            throw method.refusal(
                    "takes the header '" + name + "' as " + declared + ", to which it cannot be converted.",
                    "Use String, a number, an enum, or another type that is parsed from text.");
        }
        if (type.isPrimitive() && !required) {
            throw method.refusal(
                    "takes the optional header '" + name + "' as " + type + ", which cannot be null.",
                    "Use the wrapper type or Optional.");
        }
        return message -> {
            Optional<Object> value = message.header(name).map(text -> convert(name, text, type));
            if (value.isEmpty() && required && !isOptional) {
                throw new UndecodableMessageException("the header '" + name + "' is missing", null);
            }
            return isOptional ? value : value.orElse(null);
        };
    }

    private static @Nullable Object convert(String header, String text, Class<?> type) {
        try {
            return CONVERSIONS.convert(text, type);
        } catch (ConversionException malformed) {
            throw new UndecodableMessageException(
                    "the header '" + header + "' is not a valid " + type.getName(), malformed);
        }
    }

    private KvSetupException unsupported() {
        return method.refusal(
                "has parameters that are not supported.",
                "A queue listener takes the body, ReceivedMessage, Transaction, @KvHeader values and @KvRoutingKey"
                        + " String; or, for a batch, a List of bodies, List<ReceivedMessage> and Transaction.");
    }
}
