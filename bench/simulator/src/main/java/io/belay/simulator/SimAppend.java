package io.belay.simulator;

import java.nio.charset.StandardCharsets;

import io.belay.sbe.client.OutcomeKind;

/**
 * One append of one client: what became of it and what the client was told.
 */
final class SimAppend
{
    final long sequence;
    final SimMarket market;
    SimClient client;
    /** Whether it is sent in a session of a process that is dead, so that it must never be numbered. */
    boolean isStale;
    /** The frame that it was numbered as last, or null. */
    SimEntry entry;
    /** What its client was told, or null. */
    OutcomeKind outcome;
    boolean isAbandoned;
    /** Whether it was sent more than once, so that an earlier attempt may still be numbered. */
    boolean isRepeated;
    /** Whether other bytes were sent under its sequence, after it was promised. */
    boolean isForged;
    /** Number of the client's life that has sent it, in its market; 0 when it had not heard it yet. */
    long incarnation;
    /** Of a frame of a store; else null. */
    byte[] payload;

    SimAppend(final long sequence, final SimMarket market, final SimClient client, final boolean isStale)
    {
        this.sequence = sequence;
        this.market = market;
        this.client = client;
        this.isStale = isStale;
        isAbandoned = isStale;
    }

    /** The same append, perhaps by a later life of its client at another node. */
    void repeat(final SimClient by)
    {
        client = by;
        isRepeated = true;
        isStale = false;
        isAbandoned = false;
        outcome = null;
    }

    /** Other bytes under the same sequence. */
    void forge(final SimClient by)
    {
        client = by;
        isForged = true;
        isAbandoned = false;
        outcome = null;
    }

    /** What was promised stays so, whatever became of the other bytes. */
    void endForgery()
    {
        isForged = false;
        outcome = OutcomeKind.DURABLE;
    }

    /** Its client cannot hear outcomes any more. */
    void abandon(final SimClient by)
    {
        isAbandoned |= client == by;
    }

    String text()
    {
        return null != payload ? new String(payload, StandardCharsets.UTF_8) : (isForged ? "x" : "t") + sequence;
    }

    boolean isAnswered()
    {
        return null != outcome || isAbandoned;
    }

    boolean isDurable()
    {
        return OutcomeKind.DURABLE == outcome;
    }

    /** Whether its client does not know what became of it. */
    boolean isOpen()
    {
        return OutcomeKind.UNKNOWN == outcome || (null == outcome && isAbandoned && !isForged);
    }

    @Override
    public String toString()
    {
        return "append " + sequence + " of " + market + " (" + entry + ", " + outcome + ")";
    }
}
