package io.ratiskv.examples.shop.orders;

import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/** Thrown when the ordered item is out of stock. */
@ResponseStatus(HttpStatus.CONFLICT)
public class SoldOutException extends RuntimeException {
    SoldOutException(String item) {
        super(item + " are sold out");
    }
}
