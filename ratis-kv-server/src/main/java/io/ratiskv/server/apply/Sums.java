package io.ratiskv.server.apply;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ratiskv.protocol.AddRequest;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.server.mvcc.KeyVersion;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The arithmetic of adds, on numbers that are stored as decimal ASCII text. */
final class Sums {
    private Sums() {}

    /**
     * @param current null if the key does not exist
     * @throws Rejection if the value is not a number, or the sum overflows or is out of bounds
     */
    static long of(AddRequest add, @Nullable KeyVersion current) {
        long number = current == null ? 0 : number(add, current);
        long sum;
        try {
            sum = Math.addExact(number, add.getDelta());
        } catch (ArithmeticException e) {
            throw new Rejection(error(ErrorCode.OVERFLOW, add, number, "does not fit in 64 bits")
                    .build());
        }
        boolean isLow = add.hasMin() && sum < add.getMin();
        if (isLow || (add.hasMax() && sum > add.getMax())) {
            long bound = isLow ? add.getMin() : add.getMax();
            String what = (isLow ? "is below the lower bound " : "is above the upper bound ") + bound;
            throw new Rejection(error(ErrorCode.OUT_OF_BOUNDS, add, number, what)
                    .setLimit(bound)
                    .build());
        }
        return sum;
    }

    static boolean passesBound(AddRequest add, KeyVersion current) {
        long sum = of(add.toBuilder().clearMin().clearMax().build(), current);
        return (add.hasMin() && sum < add.getMin()) || (add.hasMax() && sum > add.getMax());
    }

    static ByteBuffer text(long sum) {
        return ByteBuffer.wrap(Long.toString(sum).getBytes(US_ASCII));
    }

    private static long number(AddRequest add, KeyVersion current) {
        try {
            // Not UTF-8: which other characters count as digits depends on the version of the JDK.
            return Long.parseLong(
                    new String(current.valueArray(), current.valueOffset(), current.valueLength(), US_ASCII));
        } catch (NumberFormatException e) {
            throw new Rejection(Error.newBuilder()
                    .setCode(ErrorCode.NOT_A_NUMBER)
                    .setKey(add.getKey())
                    .setMessage("nothing was changed: the value of the key is not a decimal 64-bit integer")
                    .build());
        }
    }

    private static Error.Builder error(ErrorCode code, AddRequest add, long number, String what) {
        return Error.newBuilder()
                .setCode(code)
                .setKey(add.getKey())
                .setActual(number)
                .setMessage("nothing was changed: the sum of " + number + " and " + add.getDelta() + " " + what);
    }
}
