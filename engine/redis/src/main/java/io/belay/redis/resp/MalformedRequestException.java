package io.belay.redis.resp;

/** A request that violates the protocol. The start of the next request is then unknown, so the connection must be closed. */
public final class MalformedRequestException extends Exception
{
    private static final long serialVersionUID = 1L;

    MalformedRequestException(final String problem)
    {
        super("ERR Protocol error: " + problem, null, false, false);
    }
}
