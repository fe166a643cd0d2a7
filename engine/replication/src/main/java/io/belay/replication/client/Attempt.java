package io.belay.replication.client;

import io.belay.sbe.client.AppendDecoder;

/**
 * Whether an append is a first attempt or a retry, as declared by its client.
 */
enum Attempt
{
    /** The append has not been sent before, so its sequence must be unused. */
    FIRST,
    /** A retry of an append that the same process may have sent before. */
    SAME_PROCESS_RETRY,
    /** A retry of an append that this or an earlier process of the client may have sent before. */
    ANY_PROCESS_RETRY;

    /** The value of the send time field that marks a retry of the process's own append. */
    static final long SAME_PROCESS_MARKER = -1;

    /** Classifies an append. A client that requires ordering retries only its own appends. */
    static Attempt of(final AppendDecoder append)
    {
        if (1 != append.againRaw())
        {
            return FIRST;
        }

        return SAME_PROCESS_MARKER == append.sendTimeNs() ||
            ClientSession.ANY_ORDER != append.refusalsSeen() ? SAME_PROCESS_RETRY : ANY_PROCESS_RETRY;
    }
}
