package io.ratiskv.spring;

import java.lang.reflect.Type;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.exc.InvalidDefinitionException;

/** JSON with Jackson 3. Loaded only if that library is present. */
final class Jackson3Format implements JsonFormat {
    private final ObjectMapper mapper;

    private Jackson3Format(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    /** Empty for other objects, including the mappers for XML, YAML and CBOR. */
    static Optional<JsonFormat> of(Object candidate) {
        return candidate instanceof ObjectMapper mapper
                        && "JSON".equals(mapper.tokenStreamFactory().getFormatName())
                ? Optional.of(new Jackson3Format(mapper))
                : Optional.empty();
    }

    @Override
    public byte[] write(@Nullable Object value, Type declared) {
        JavaType type = mapper.constructType(declared);
        try {
            return (type.isContainerType() ? mapper.writerFor(type) : mapper.writer()).writeValueAsBytes(value);
        } catch (JacksonException e) {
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
        } catch (JacksonException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
