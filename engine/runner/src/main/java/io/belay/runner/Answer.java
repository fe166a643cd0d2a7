package io.belay.runner;

import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.RunnerAnswerEncoder;
import io.belay.support.api.PublicApi;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Takes the answer to a query. Valid only during {@link StateMachine#onQuery}. */
@PublicApi
public final class Answer
{
    private static final int ERROR_CHARS_MAX = 1024;

    private final UnsafeBuffer content = new UnsafeBuffer(new byte[Reply.LENGTH_MAX]);
    private final UnsafeBuffer array = new UnsafeBuffer(new byte[0]);
    private int contentLength;

    Answer()
    {
    }

    /** Runs a query, and completes the message with its answer or its exception. Returns the message's length. */
    int compute(final StateMachine machine, final Payload query, final RunnerAnswerEncoder message)
    {
        contentLength = 0;
        try
        {
            machine.onQuery(query, this);
            message.failed(Flag.F);
        }
        catch (final Exception | AssertionError | StackOverflowError ex)
        {
            final String text = ex.toString();
            reply(text.substring(0, Math.min(text.length(), ERROR_CHARS_MAX)));
            message.failed(Flag.T);
        }

        return message.putBytes(content, 0, contentLength).limit();
    }

    /**
     * Sets the answer, and replaces any earlier one. Without a call, the answer is empty.
     *
     * @param buffer contains the answer, which is copied.
     * @param offset the index of its first byte.
     * @param length its length in bytes.
     * @throws IllegalArgumentException if the answer is longer than {@link Reply#LENGTH_MAX}.
     */
    public void reply(final DirectBuffer buffer, final int offset, final int length)
    {
        Arguments.length(length, Reply.LENGTH_MAX, "an answer");
        content.putBytes(0, buffer, offset, length);
        contentLength = length;
    }

    /**
     * Sets the answer, as {@link #reply(DirectBuffer, int, int)} does.
     *
     * @param bytes the answer.
     */
    public void reply(final byte[] bytes)
    {
        array.wrap(bytes);
        reply(array, 0, bytes.length);
    }

    /**
     * Sets the answer, as {@link #reply(DirectBuffer, int, int)} does. Allocates.
     *
     * @param text the answer, which is encoded as UTF-8.
     */
    public void reply(final String text)
    {
        reply(text.getBytes(UTF_8));
    }
}
