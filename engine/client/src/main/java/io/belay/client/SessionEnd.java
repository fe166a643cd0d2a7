package io.belay.client;

/**
 * Records whether a session or a client has ended, and why. The first reason is kept until the client is closed, except that the
 * loss of the media driver replaces the loss of the node. A dying driver also ends the node's stream, which may be noticed first.
 */
final class SessionEnd
{
    private BelayException.Code code;
    private String reason;

    boolean isOpen()
    {
        return null == code;
    }

    boolean isClosed()
    {
        return BelayException.Code.CLOSED == code;
    }

    void terminate(final BelayException.Code endCode, final String endReason)
    {
        if (isOpen() ||
            (BelayException.Code.NODE_LOST == code && BelayException.Code.DRIVER_LOST == endCode))
        {
            code = endCode;
            reason = endReason;
        }
    }

    void close()
    {
        code = BelayException.Code.CLOSED;
        reason = "the client is closed";
    }

    void requireOpen()
    {
        if (!isOpen())
        {
            throw new BelayException(code, reason);
        }
    }

    String reason()
    {
        return reason;
    }
}
