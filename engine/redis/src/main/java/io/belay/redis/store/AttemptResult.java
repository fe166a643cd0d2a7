package io.belay.redis.store;

import io.belay.kv.Answer;
import io.belay.kv.BelayStore;
import io.belay.kv.Result;
import io.belay.kv.StoreException;
import io.belay.redis.keys.LimitException;

/**
 * How an attempt of an operation has ended.
 *
 * @param answer  the store's response to a write that is done; otherwise null.
 * @param command what to resend if the result is unknown, or null if resending cannot help.
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record AttemptResult(Result result, String message, Answer answer, byte[] command)
{
    static final AttemptResult READ = new AttemptResult(Result.DONE, "", null, null);

    static AttemptResult failure(final Result result, final String message)
    {
        return new AttemptResult(result, message, null, null);
    }

    static AttemptResult of(final Answer answer, final BelayStore store)
    {
        return switch (answer.result())
        {
            case DONE -> new AttemptResult(Result.DONE, "", answer, null);
            case CONFLICT -> failure(Result.CONFLICT, "other clients kept changing the keys that the command read");
            default -> new AttemptResult(answer.result(), store.explain(answer), null, answer.command());
        };
    }

    static AttemptResult of(final StoreException exception)
    {
        return new AttemptResult(exception.result(), exception.getMessage(), null, exception.command());
    }

    /** @param exception a {@link LimitException}, or the {@link IllegalArgumentException} of a command that was not sent. */
    static AttemptResult tooLarge(final RuntimeException exception)
    {
        return failure(Result.TOO_LARGE, exception.getMessage());
    }
}
