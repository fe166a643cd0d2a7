package io.belay.runner;

import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.RunnerAnswerDecoder;
import io.belay.sbe.runner.RunnerReplyDecoder;
import io.belay.support.api.PublicApi;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The result of one command or query. Check {@link #isOk()} before using the bytes. The instance that a
 * {@link ReplyHandler} receives is reused, and valid only during that call; a future's instance never changes.
 */
@PublicApi
public final class Reply extends Payload
{
    /** The maximum length of a reply in bytes. */
    public static final int LENGTH_MAX = 60 << 10;

    private static final byte[] EMPTY = new byte[0];

    private Code code = Code.UNKNOWN;
    private long sequence;
    private long txid;

    /** What has become of a command. */
    public enum Code
    {
        /** The command was applied once, and this is the state machine's reply. */
        OK("was applied"),
        /** The command was applied, but its reply was longer than {@link Reply#LENGTH_MAX}. */
        REPLY_TOO_LONG("was applied, but its reply is longer than " + LENGTH_MAX + " bytes: return the data in several replies"),
        /**
         * The sequence has been used, usually before the gateway restarted, and its reply is no longer kept. Nothing was applied
         * again.
         */
        REPLY_EXPIRED("was handled earlier, and its reply is no longer kept: the gateway has restarted, or has not read it"),
        /** The sequence was used for other bytes before the gateway restarted. This command was not applied. */
        OTHER_CONTENT("was not applied, because the gateway has used its sequence for another command: check firstSequence"),
        /** An operator has told the replicas to skip the command. It was not applied. */
        SKIPPED("was not applied, because the replicas are configured to skip it"),
        /** Too many outputs are waiting for the output market. The command was not applied. */
        OUTPUT_FULL("was not applied, because too many outputs are waiting for the output market: check 'belay status'"),
        /** The replica was not the primary, or lost that role first. The command was not applied, and never will be. */
        NOT_PRIMARY("was not applied, because this replica is not the primary: submit it there, or use a gateway"),
        /** The command was never sent, because too many are waiting, or the gateway or replica has ended. */
        NOT_SENT("was not sent"),
        /** The command may or may not be applied. A gateway with a name can resolve this after it has connected again. */
        UNKNOWN("may or may not be applied"),
        /** Only for a query: {@link StateMachine#onQuery} has thrown, or the gateway has ended. The bytes describe the error. */
        QUERY_FAILED("has failed");

        private final String text;

        Code(final String text)
        {
            this.text = text;
        }
    }

    Reply()
    {
    }

    Reply wrap(final RunnerReplyDecoder message)
    {
        final Code ofMessage = switch (message.code())
        {
            case APPLIED -> Code.OK;
            case REPLY_TOO_LONG -> Code.REPLY_TOO_LONG;
            case REPLY_EXPIRED -> Code.REPLY_EXPIRED;
            case SKIPPED -> Code.SKIPPED;
            case OUTPUT_FULL -> Code.OUTPUT_FULL;
            case NULL_VAL -> Code.UNKNOWN;
        };
        empty(ofMessage, message.sequence());
        txid = message.txid();
        message.wrapBytes(view());

        return this;
    }

    Reply wrap(final RunnerAnswerDecoder message)
    {
        empty(Flag.T == message.failed() ? Code.QUERY_FAILED : Code.OK, message.number());
        txid = message.txid();
        message.wrapBytes(view());

        return this;
    }

    Reply failedQuery(final long number, final String error)
    {
        empty(Code.QUERY_FAILED, number).view().wrap(error.getBytes(UTF_8));

        return this;
    }

    Reply empty(final Code ofCode, final long ofSequence)
    {
        code = ofCode;
        sequence = ofSequence;
        txid = 0;
        view().wrap(EMPTY);

        return this;
    }

    /**
     * Copies this reply, so that it can be used after the handler returns.
     *
     * @return a new instance that never changes.
     */
    public Reply copy()
    {
        final Reply copy = new Reply().empty(code, sequence);
        copy.txid = txid;
        copy.view().wrap(bytes());

        return copy;
    }

    /**
     * Returns whether the command was applied, and the bytes are its reply.
     *
     * @return true if the code is {@link Code#OK}.
     */
    public boolean isOk()
    {
        return Code.OK == code;
    }

    /**
     * Returns what has become of the command.
     *
     * @return the code, never null.
     */
    public Code code()
    {
        return code;
    }

    /**
     * Returns the command's sequence. Replies arrive in this order.
     *
     * @return the value that {@code offer} has returned; 0 if the command was never given one.
     */
    public long sequence()
    {
        return sequence;
    }

    /**
     * Returns where the command is in the log.
     *
     * @return the txid of the frame at which it was applied or refused; 0 if that is not known.
     */
    public long txid()
    {
        return txid;
    }

    @Override
    public String toString()
    {
        if (Code.QUERY_FAILED == code)
        {
            return code + ": query " + sequence + " " + code.text + ": " + text();
        }

        return code + ": " + (0 == sequence ? "the command " : "command " + sequence + " ") + code.text;
    }
}
