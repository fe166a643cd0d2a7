package io.belay.simulator;

import java.nio.charset.StandardCharsets;

import io.belay.sbe.client.OutcomeKind;

/**
 * One append of one client, with its result and the outcome that the client received.
 */
final class SimAppend
{
    final long sequence;
    final SimMarket market;
    SimClient client;
    /** Whether the append was sent in a session of a dead process, and so must never be numbered. */
    boolean isStale;
    /** The frame that the append most recently became, or null. */
    SimEntry entry;
    /** The outcome that the client received, or null. */
    OutcomeKind outcome;
    /** The W of that outcome. */
    int w;
    boolean isAbandoned;
    /** Whether the append was sent more than once, so that an earlier attempt may still be numbered. */
    boolean isRepeated;
    /** Whether a different payload was sent with this sequence after the append was acknowledged. */
    boolean isForged;
    /** The sender's incarnation in this market, or 0 if the client did not know it yet. */
    long incarnation;
    /** The payload of a key-value store frame; otherwise null. */
    byte[] payload;

    SimAppend(final long sequence, final SimMarket market, final SimClient client, final boolean isStale)
    {
        this.sequence = sequence;
        this.market = market;
        this.client = client;
        this.isStale = isStale;
        isAbandoned = isStale;
    }

    /** Records a retry, possibly by a later incarnation of the client at another node. */
    void repeat(final SimClient by)
    {
        client = by;
        isRepeated = true;
        isStale = false;
        isAbandoned = false;
        outcome = null;
    }

    /** Records that a different payload is sent with the same sequence. */
    void forge(final SimClient by)
    {
        client = by;
        isForged = true;
        isAbandoned = false;
        outcome = null;
    }

    /** Restores the original DURABLE outcome, which the forged attempt cannot change. */
    void endForgery()
    {
        isForged = false;
        outcome = OutcomeKind.DURABLE;
    }

    /** Records that the client can no longer receive outcomes. */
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

    /** Returns whether the outcome is unknown to the client. */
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
