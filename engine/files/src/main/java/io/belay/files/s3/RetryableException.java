package io.belay.files.s3;

import java.io.IOException;
import java.net.UnknownHostException;

/** A network or server failure that may not recur on the next attempt. Never thrown out of this package. */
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

    /** Wraps a connection failure. */
    static RetryableException of(final Throwable failure)
    {
        return new RetryableException("the connection failed (" + rootMessage(failure) + ')', failure);
    }

    /** Returns whether the connection failed, so that no response was received. */
    boolean isConnectionFailure()
    {
        return null != getCause();
    }

    /** Returns the message of the innermost cause, because the SDK wraps the exception that states the reason. */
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
