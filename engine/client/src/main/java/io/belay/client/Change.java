package io.belay.client;

import io.belay.sbe.client.CommandAnswerDecoder;
import io.belay.support.api.PublicApi;

/**
 * The result of an {@link Operator} command that changes a market's owner or standby. Immutable.
 *
 * @param ending     whether the change was completed, refused or failed.
 * @param epoch      the market's epoch after the command, as known to the node.
 * @param w          the number of replicas that must fsync an append after the command: 2, or 1 if the market runs degraded.
 * @param owner      the name of the market's owner after the command; empty if unknown.
 * @param standby    the name of the market's standby after the command; empty if there is none.
 * @param durationNs how long the command took at the node, in nanoseconds.
 * @param text       the reason for a refusal or failure, or additional information; may be empty.
 */
@PublicApi
public record Change(Ending ending, long epoch, int w, String owner, String standby, long durationNs, String text)
{
    /** The possible results of a command. */
    public enum Ending
    {
        /** The change was completed as requested. */
        DONE,
        /** The command was rejected, and nothing was changed. */
        REFUSED,
        /** The change was started but aborted. {@link Change#text()} describes the resulting state. */
        FAILED
    }

    static Change of(final CommandAnswerDecoder answer)
    {
        final Ending ending = switch (answer.code())
        {
            case DONE -> Ending.DONE;
            case REFUSED -> Ending.REFUSED;
            default -> Ending.FAILED;
        };
        final long epoch = answer.epoch();
        final int w = answer.w();
        final long durationNs = answer.durationNs();
        final String text = answer.text();
        final String owner = answer.ownerName();

        return new Change(ending, epoch, w, owner, answer.standbyName(), durationNs, text);
    }

    /**
     * Returns whether the change was completed.
     *
     * @return true if {@link #ending()} is {@link Ending#DONE}.
     */
    public boolean isDone()
    {
        return Ending.DONE == ending;
    }
}
