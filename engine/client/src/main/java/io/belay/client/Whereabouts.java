package io.belay.client;

/**
 * What a client knows about the owner of one market, and the state of the search for that owner.
 */
final class Whereabouts
{
    private static final long SILENCE_NS = 100_000_000;

    private Session session;
    private long epoch;
    private String ownerName = "";
    private long toldEpoch;
    private long lostNs;
    private long soughtNs;
    private boolean isSought;
    private boolean isOver;
    private BelayException.Code trouble;
    private String words;

    /** Returns the session with the market's owner, or null while the owner is being searched for. */
    Session session()
    {
        return session;
    }

    /** Returns the name of the last reported owner; empty if there is none. */
    String ownerName()
    {
        return ownerName;
    }

    boolean isAt(final Session other)
    {
        return session == other;
    }

    boolean isSought()
    {
        return isSought;
    }

    /** Starts querying for the owner, unless this client is fenced. The current owner, if any, is queried first. */
    void seek(final long nowNs)
    {
        soughtNs = isSought ? soughtNs : nowNs;
        isSought = !isOver;
    }

    /** Returns whether all nodes must be queried, because the previous owner is gone or has not responded. */
    boolean isLost(final long nowNs)
    {
        return isSought && (null == session || nowNs - soughtNs >= SILENCE_NS);
    }

    /** Returns the time since which the market has had no reachable owner. */
    long lostNs()
    {
        return lostNs;
    }

    /**
     * Processes a node's claim to own the market. A deposed owner may still make that claim, so replacing the current owner
     * requires a higher epoch.
     *
     * @return true if the known owner has changed.
     */
    boolean claimedBy(final Session owner, final long ofEpoch)
    {
        final boolean isMove = !isOver && owner != session && (null == session || ofEpoch > epoch);
        if (isMove || owner == session)
        {
            session = owner;
            epoch = ofEpoch;
            toldEpoch = Math.max(toldEpoch, ofEpoch);
            ownerName = owner.nodeName();
            isSought = false;
            trouble = null;
        }

        return isMove;
    }

    /** Records the owner that a node has reported. Returns false, and ignores the report, if a higher epoch is already known. */
    boolean told(final String owner, final long ofEpoch)
    {
        if (ofEpoch < toldEpoch)
        {
            return false;
        }

        toldEpoch = ofEpoch;
        ownerName = owner;

        return true;
    }

    void lose(final long nowNs)
    {
        if (!isOver && (null != session || !isSought))
        {
            session = null;
            lostNs = nowNs;
            trouble = null;
        }

        seek(nowNs);
    }

    /** Records an error that appends throw until an owner is found. */
    void despair(final BelayException.Code code, final String why)
    {
        trouble = code;
        words = why;
    }

    /** Records a permanent error: this client may no longer append to the market on any node. */
    void end(final BelayException.Code code, final String why)
    {
        isOver = true;
        isSought = false;
        session = null;
        despair(code, why);
    }

    /** Clears a non-permanent error and restarts the timeout, because the application is trying again. */
    void hope(final long nowNs)
    {
        trouble = isOver ? trouble : null;
        lostNs = nowNs;
    }

    boolean isHopeless()
    {
        return null != trouble;
    }

    void requireHope()
    {
        if (null != trouble)
        {
            throw new BelayException(trouble, words);
        }
    }
}
