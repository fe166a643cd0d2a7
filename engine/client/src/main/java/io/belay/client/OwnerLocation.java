package io.belay.client;

import java.util.HashSet;
import java.util.Set;

/**
 * What a client knows about the owner of one market, and the state of the search for that owner.
 */
final class OwnerLocation
{
    private static final long QUERY_ALL_AFTER_NS = 100_000_000;
    /** A shorter stall, as when a standby rejoins, does not make every client connect to every node. */
    private static final long DOUBT_AFTER_NS = 500_000_000;
    private static final long DOUBT_DURATION_NS = 2_000_000_000;

    /** The nodes that have responded that they do not own the market, since it last had an owner or was opened. */
    private final Set<String> nonOwners = new HashSet<>();
    /** Those of them that do not know the market at all. */
    private final Set<String> unawareNodes = new HashSet<>();
    private Session session;
    private long epoch;
    private String ownerName = "";
    private long reportedEpoch;
    /** The epoch of the previous owner if it was left in doubt. Its response to the last query must not undo that. */
    private long abandonedEpoch;
    private long lostNs;
    private long searchStartNs;
    private long stallStartNs;
    private long lastStallNs;
    private boolean isStalled;
    private boolean isSearching;
    private boolean isFenced;
    private boolean hasLostSession;
    private BelayException.Code errorCode;
    private String errorMessage;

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

    boolean isSearching()
    {
        return isSearching;
    }

    /** Starts querying for the owner, unless this client is fenced. The current owner, if any, is queried first. */
    void startSearch(final long nowNs)
    {
        searchStartNs = isSearching ? searchStartNs : nowNs;
        isSearching = !isFenced;
    }

    /** Returns whether all nodes must be queried, because the previous owner is gone or has not responded. */
    boolean isLost(final long nowNs)
    {
        return isSearching && (null == session || nowNs - searchStartNs >= QUERY_ALL_AFTER_NS);
    }

    /** Records that the owner does not commit this client's appends, although it may respond. */
    void onStall(final long nowNs)
    {
        stallStartNs = isStalled ? stallStartNs : nowNs;
        lastStallNs = nowNs;
        isStalled = true;
    }

    void onDurable()
    {
        isStalled = false;
    }

    /** Returns whether the owner has stalled for so long that it may have been deposed without knowing it. */
    boolean isInDoubt(final long nowNs)
    {
        return isStalled && null != session && lastStallNs - stallStartNs >= DOUBT_AFTER_NS &&
            nowNs - lastStallNs < DOUBT_DURATION_NS;
    }

    /** Returns whether other nodes than the owner must be queried. */
    boolean needsAllNodes(final long nowNs)
    {
        return isLost(nowNs) || isInDoubt(nowNs);
    }

    /** Returns the time since which the market has had no reachable owner. */
    long lostNs()
    {
        return lostNs;
    }

    /**
     * Processes a node's claim to own the market. A deposed owner may still make that claim, so replacing the current owner
     * requires a higher epoch. An owner that is in doubt is left for any other claim, because a node that restarts while it is
     * cut off can propose a higher epoch than the real owner has.
     *
     * @return true if the known owner has changed.
     */
    boolean onOwnershipClaim(final Session owner, final long ofEpoch, final long nowNs)
    {
        final boolean isNewer = ofEpoch > epoch && ofEpoch != abandonedEpoch;
        final boolean isOwnerChange = !isFenced && owner != session && (null == session || isNewer || isInDoubt(nowNs));
        if (isOwnerChange)
        {
            abandonedEpoch = isInDoubt(nowNs) ? epoch : 0;
            isStalled = false;
        }

        if (isOwnerChange || owner == session)
        {
            session = owner;
            epoch = ofEpoch;
            reportedEpoch = Math.max(reportedEpoch, ofEpoch);
            ownerName = owner.nodeName();
            isSearching = false;
            hasLostSession = false;
            errorCode = null;
            clearResponses();
        }

        return isOwnerChange;
    }

    /** Records the owner that a node has reported. Returns false, and ignores the report, if a higher epoch is already known. */
    boolean onOwnerReported(final String owner, final long ofEpoch)
    {
        if (ofEpoch < reportedEpoch)
        {
            return false;
        }

        reportedEpoch = ofEpoch;
        ownerName = owner;

        return true;
    }

    void onOwnershipDenied(final String nodeName, final boolean isMarketUnknown)
    {
        nonOwners.add(nodeName);
        if (isMarketUnknown)
        {
            unawareNodes.add(nodeName);
        }
        else
        {
            unawareNodes.remove(nodeName);
        }
    }

    /** Returns whether some nodes have responded, and none of them knows the market. */
    boolean isUnknownToAll()
    {
        return !unawareNodes.isEmpty() && unawareNodes.size() == nonOwners.size();
    }

    void onAnySessionLost()
    {
        hasLostSession = 0 != epoch;
    }

    /** Returns whether a node may have restarted since an owner's last claim. With a new disk, it learns of markets late. */
    boolean hasLostSession()
    {
        return hasLostSession;
    }

    /** Ends the search for a market that does not exist. */
    void onUnknown(final String why)
    {
        isSearching = false;
        session = null;
        hasLostSession = false;
        ownerName = "";
        clearResponses();
        setError(BelayException.Code.UNKNOWN_MARKET, why);
    }

    private void clearResponses()
    {
        nonOwners.clear();
        unawareNodes.clear();
    }

    boolean hasDeniedOwnership(final String nodeName)
    {
        return nonOwners.contains(nodeName);
    }

    void onOwnerLost(final long nowNs)
    {
        if (!isFenced && (null != session || !isSearching))
        {
            session = null;
            lostNs = nowNs;
            errorCode = null;
        }

        startSearch(nowNs);
    }

    /** Records an error that appends throw until an owner is found. */
    void setError(final BelayException.Code code, final String why)
    {
        errorCode = code;
        errorMessage = why;
    }

    /** Records a permanent error: this client may no longer append to the market on any node. */
    void fence(final BelayException.Code code, final String why)
    {
        isFenced = true;
        isSearching = false;
        session = null;
        setError(code, why);
    }

    /** Clears a non-permanent error and restarts the timeout, because the application is trying again. */
    void resetError(final long nowNs)
    {
        errorCode = isFenced ? errorCode : null;
        restartTimeout(nowNs);
    }

    void restartTimeout(final long nowNs)
    {
        clearResponses();
        lostNs = nowNs;
    }

    boolean hasError()
    {
        return null != errorCode;
    }

    void throwIfError()
    {
        if (null != errorCode)
        {
            throw new BelayException(errorCode, errorMessage);
        }
    }
}
