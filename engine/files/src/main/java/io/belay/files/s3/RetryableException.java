package io.belay.files.s3;

import java.io.IOException;
import java.net.UnknownHostException;

/** A failure of the network or the server that the next attempt may not meet. It never leaves this package. */
final class RetryableException extends IOException
{
    private static final long serialVersionUID = 1L;

    RetryableException(final String message)
    {
        super(message);
    }

    private RetryableException(final String message, final Throwable cause)
    {
        super(message, cause);
    }

    /** Of a connection that failed. */
    static RetryableException of(final Throwable failure)
    {
        return new RetryableException("the connection failed (" + rootMessage(failure) + ')', failure);
    }

    /** Whether no response was received. */
    boolean isOfConnection()
    {
        return null != getCause();
    }

    /** The SDK wraps the exception that has the reason. */
    static String rootMessage(final Throwable failure)
    {
        String message = failure.toString();
        for (Throwable cause = failure; null != cause; cause = cause.getCause())
        {
            if (null != cause.getMessage())
            {
                message = (cause instanceof UnknownHostException ? "unknown host " : "") + cause.getMessage();
            }
        }

        return message.replaceAll("\\p{Cc}+", " ").strip();
    }
}
