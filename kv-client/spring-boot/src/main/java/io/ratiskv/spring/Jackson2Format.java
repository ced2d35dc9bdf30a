package io.ratiskv.spring;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** JSON with Jackson 2. Loaded only if that library is present. */
final class Jackson2Format implements JsonFormat {
    private final ObjectMapper mapper;

    private Jackson2Format(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    /** Empty for other objects, including the mappers for XML, YAML and CBOR. */
    static Optional<JsonFormat> of(Object candidate) {
        return candidate instanceof ObjectMapper mapper
                        && "JSON".equals(mapper.getFactory().getFormatName())
                ? Optional.of(new Jackson2Format(mapper))
                : Optional.empty();
    }

    @Override
    public byte[] write(@Nullable Object value, Type declared) {
        JavaType type = mapper.constructType(declared);
        try {
            return (type.isContainerType() ? mapper.writerFor(type) : mapper.writer()).writeValueAsBytes(value);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    @Override
    public @Nullable Object read(byte[] json, Type type) {
        try {
            return mapper.readerFor(mapper.constructType(type))
                    .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .readValue(json);
        } catch (InvalidDefinitionException e) {
            throw new IllegalStateException(e.getMessage(), e);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
