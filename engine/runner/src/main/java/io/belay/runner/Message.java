package io.belay.runner;

import io.belay.sbe.runner.RunnerMessageDecoder;
import io.belay.support.api.PublicApi;

/** What a state machine has {@linkplain Step#send(String, byte[]) sent} to a gateway. Valid only in a {@link MessageHandler}. */
@PublicApi
public final class Message extends Payload
{
    /** The maximum length of a message in bytes. */
    public static final int LENGTH_MAX = Reply.LENGTH_MAX;

    private long number;
    private long txid;

    Message()
    {
    }

    Message wrap(final RunnerMessageDecoder message)
    {
        number = message.number();
        txid = message.txid();
        message.wrapBytes(view());

        return this;
    }

    /**
     * Copies this message, so that it can be used after the handler returns.
     *
     * @return a new instance that never changes.
     */
    public Message copy()
    {
        final Message copy = new Message();
        copy.number = number;
        copy.txid = txid;
        copy.view().wrap(bytes());

        return copy;
    }

    /**
     * Returns the message's number, which a gateway needs to {@linkplain Gateway.Context#firstMessage resume}.
     *
     * @return 1, 2, 3 and so on, across all sessions of a gateway with a name.
     */
    public long number()
    {
        return number;
    }

    /**
     * Returns where in the log the message was sent.
     *
     * @return the value of {@link Step#txid}.
     */
    public long txid()
    {
        return txid;
    }
}
