package synod.client.internal.text;

import java.io.IOException;

/** A text has the wrong encoding or is too long. The message is for the user, and names the source. */
public final class UnreadableTextException extends IOException {
    private static final long serialVersionUID = 1L;

    UnreadableTextException(String message) {
        super(message);
    }

    /** Returns the message without the name of this class, because callers show other I/O errors with this method. */
    @Override
    @SuppressWarnings("OverrideThrowableToString")
    public String toString() {
        return String.valueOf(getMessage());
    }
}
