package io.belay.coordination;

import org.agrona.DirectBuffer;

/** A client's access to the Raft log whose commands all coordinators apply. No method blocks. Not thread-safe. */
public interface ReplicatedLog
{
    /** Receives the coordinators' responses. */
    @FunctionalInterface
    interface CoordinatorResponseHandler
    {
        /**
         * Handles one response.
         *
         * @param buffer the buffer that contains the response, valid only during the call.
         * @param offset the offset of the message header.
         * @param length the length of the response in bytes.
         */
        void onResponse(DirectBuffer buffer, int offset, int length);
    }

    /**
     * Proposes a command. The command may be lost, delayed or applied twice, so a caller that needs a response must retry.
     *
     * @param buffer the buffer that contains the command.
     * @param offset the offset of the message header.
     * @param length the length of the command in bytes.
     * @return false if the command was not sent, because there is no session with a leader or because of back pressure.
     */
    boolean propose(DirectBuffer buffer, int offset, int length);

    /**
     * Delivers the responses that have arrived.
     *
     * @param handler receives each response.
     * @return the amount of work done, 0 if there was none.
     */
    int poll(CoordinatorResponseHandler handler);
}
