package io.groupmembership.client;

import java.io.IOException;

/** A node or an agent has refused a request. It changed nothing. */
public class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String code;

    RefusedException(String code, String message) {
        super(message);
        this.code = code;
    }

    /** The end of the problem's type, such as {@code forbidden} or {@code older-node}; empty if the answer had none. */
    public String code() {
        return code;
    }
}
