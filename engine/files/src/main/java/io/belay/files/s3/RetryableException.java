package io.belay.files.s3;

import java.io.IOException;
import java.nio.channels.UnresolvedAddressException;

/** A failure of the network or the server that the next attempt may not meet. It never leaves this package. */
final class RetryableException extends IOException
{
    private static final long serialVersionUID = 1L;

    RetryableException(final String message)
    {
        super(message);
    }

    /** The HTTP client often has no words, or has them in a cause. */
    static RetryableException of(final Throwable failure)
    {
        Throwable root = failure;
        String words = failure.getMessage();
        while (null != root.getCause())
        {
            root = root.getCause();
            words = null == root.getMessage() ? words : root.getMessage();
        }

        if (root instanceof UnresolvedAddressException)
        {
            return new RetryableException("the name of the server is not known");
        }

        return new RetryableException(null == words ? "no connection could be made" : "the connection failed (" + words + ')');
    }
}
