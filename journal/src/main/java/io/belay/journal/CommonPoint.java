package io.belay.journal;

import io.belay.support.api.Internal;
import io.belay.wire.Epoch;

/**
 * Compares two histories of one market by their epoch chains, to find the point at which they diverge.
 * <p>
 * Each epoch has a single owner, which writes each entry once. If the same journal started an epoch at the same position in both
 * histories, they are therefore identical in that epoch up to the end of the shorter one. They diverge at the first epoch that
 * they do not share. The journal id distinguishes separate clusters, whose epoch numbers start at the same values.
 * <p>
 * A chain received from a peer may contain only the newest epochs. The comparison starts at the oldest epoch that is in both
 * chains, and starts again after each trimmed element. A trimmed epoch never counts as shared.
 */
@Internal
public final class CommonPoint
{
    private CommonPoint()
    {
    }

    /**
     * Returns the id of the journal in which a history was started. A cluster starts each market only once, so this id identifies
     * the cluster. The exceptions are a start that was never established, and the forced promotion of a node that had no entries
     * of the market.
     *
     * @param chain the chain of the entire history.
     * @return the journal id, or 0 if it cannot be determined.
     */
    public static long origin(final EpochChain chain)
    {
        int i = 0;
        while (i < chain.size() && !chain.isEstablished(i))
        {
            i++;
        }

        return i == chain.size() || chain.position(0) > 1 || EpochAllocator.isForced(chain.epoch(i)) ? 0 :
            chain.ownerJournalId(0);
    }

    /**
     * Returns whether two {@link #origin origins} are both known and differ, so that the histories belong to different clusters.
     */
    public static boolean isOtherCluster(final long origin, final long otherOrigin)
    {
        return 0 != origin && 0 != otherOrigin && origin != otherOrigin;
    }

    /**
     * Finds the newest epoch that two histories share.
     *
     * @param a one chain.
     * @param b the other chain.
     * @return the index of that epoch in {@code a}, or -1 if they share none.
     */
    public static int newestShared(final EpochChain a, final EpochChain b)
    {
        int shared = -1;
        for (int i = 0; i < a.size(); i++)
        {
            shared = 0 == i || a.isTrimmed(i - 1) ? Math.max(shared, sharedFrom(a, i, b, b.indexOf(a.epoch(i)))) : shared;
        }

        for (int j = 0; j < b.size(); j++)
        {
            shared = 0 == j || b.isTrimmed(j - 1) ? Math.max(shared, sharedFrom(a, a.indexOf(b.epoch(j)), b, j)) : shared;
        }

        return shared;
    }

    /** Compares two chains from the given indexes, which may be -1, and returns the last index in {@code a} that matches. */
    private static int sharedFrom(final EpochChain a, final int first, final EpochChain b, final int firstInB)
    {
        int i = first;
        int j = firstInB;
        while (i >= 0 && j >= 0 && i < a.size() && j < b.size() && isSame(a, i, b, j))
        {
            i++;
            j++;
        }

        return i > first ? i - 1 : -1;
    }

    private static boolean isSame(final EpochChain a, final int i, final EpochChain b, final int j)
    {
        return a.epoch(i) == b.epoch(j) && a.position(i) == b.position(j) && a.ownerJournalId(i) == b.ownerJournalId(j) &&
            !a.isTrimmed(i);
    }

    /**
     * Returns whether a history is an earlier state of another one, which has trimmed the epoch in which they would be compared.
     * Established epochs branch only at a forced promotion, and those are never trimmed. The two are therefore the same history
     * if they have the same newest forced promotion, or none and the same origin. Where the earlier one's uncommitted tail begins
     * is unknown, so it can be replaced by a snapshot, but not continued.
     *
     * @param earlier the entire chain of the history that may be earlier.
     * @param later   the entire chain of the other history.
     * @return true if the later history has everything that was committed in the earlier one.
     */
    public static boolean isTrimmedPrefix(final EpochChain earlier, final EpochChain later)
    {
        final int newest = earlier.newestEstablished();

        return endsInTrimmedEpoch(earlier, later) && isSame(
            earlier, TrimmedChains.branchOf(earlier, newest),
            later, TrimmedChains.branchOf(later, later.indexAt(earlier.position(newest))));
    }

    /** Returns whether the newest established epoch of a history, of which the end suffices, is trimmed in another one. */
    private static boolean endsInTrimmedEpoch(final EpochChain earlier, final EpochChain later)
    {
        final int newest = earlier.newestEstablished();

        return newest >= 0 && later.hasTrimmed(earlier.epoch(newest), earlier.position(newest));
    }

    /**
     * Returns the last position at which two histories have the same entry.
     *
     * @param a     one chain.
     * @param lastA the last position of its history.
     * @param b     the other chain.
     * @param lastB the last position of its history.
     * @return the position, or 0 if they share no entry.
     */
    public static long position(final EpochChain a, final long lastA, final EpochChain b, final long lastB)
    {
        final int shared = newestShared(a, b);

        return shared < 0 ? 0 : Math.min(endOf(a, shared, lastA), endOf(b, b.indexOf(a.epoch(shared)), lastB));
    }

    /**
     * Returns the first txid after the common prefix of two histories.
     *
     * @param a         one chain.
     * @param lastTxidA the last txid of its history.
     * @param b         the other chain.
     * @param lastTxidB the last txid of its history.
     * @return the first txid that the histories do not share.
     */
    public static long firstTxidAfter(final EpochChain a, final long lastTxidA, final EpochChain b, final long lastTxidB)
    {
        final int shared = newestShared(a, b);

        return shared < 0 ? 1 :
            Math.min(endTxidOf(a, shared, lastTxidA), endTxidOf(b, b.indexOf(a.epoch(shared)), lastTxidB)) + 1;
    }

    private static long endTxidOf(final EpochChain chain, final int index, final long last)
    {
        return index + 1 < chain.size() ? chain.firstTxid(index + 1) - 1 : last;
    }

    private static long endOf(final EpochChain chain, final int index, final long last)
    {
        return index + 1 < chain.size() ? chain.position(index + 1) - 1 : last;
    }

    /**
     * Returns whether a replica's log has diverged from the owner's: the replica has an established epoch that the owner lacks,
     * although the owner has later epochs.
     * <p>
     * Three cases do not count as divergence. If the owner's chain is a prefix of the replica's, the owner's journal has lost
     * entries, and the owner fetches them from the replica. If it ends in epochs that the replica has trimmed, it may be a
     * prefix, which only the owner can tell from its entire chain. If the owner has sent only epochs newer than all of the
     * replica's, it may have the older ones too.
     *
     * @param localChain    the replica's chain.
     * @param ownerChain the part of its chain that the owner has sent.
     * @return true if the logs have diverged, in which case the replica's entries must not be superseded.
     */
    public static boolean hasDiverged(final EpochChain localChain, final EpochChain ownerChain)
    {
        final int shared = newestShared(localChain, ownerChain);
        final boolean isOwnerChainPrefix =
            ownerChain.isEmpty() || (shared >= 0 && ownerChain.epoch(ownerChain.size() - 1) == localChain.epoch(shared));

        return !isOwnerChainPrefix && !endsInTrimmedEpoch(ownerChain, localChain) && !isOlder(localChain, ownerChain) &&
            isEstablishedFrom(localChain, shared < 0 ? 0 : localChain.position(shared) + 1);
    }

    /**
     * Returns the newest epoch that is known to be established in either of two histories. If the histories have diverged, the
     * higher epoch wins, because a forced promotion advances the epoch number by a large step.
     *
     * @param localChain    a replica's chain.
     * @param ownerChain the part of its chain that an owner has sent.
     * @return the epoch, or {@link Epoch#NONE} if there is none.
     */
    public static long newestEstablished(final EpochChain localChain, final EpochChain ownerChain)
    {
        final int localIndex = localChain.newestEstablished();
        final int remoteIndex = ownerChain.newestEstablished();
        if (localIndex < 0)
        {
            return remoteIndex < 0 ? Epoch.NONE : ownerChain.epoch(remoteIndex);
        }

        final int shared = ownerChain.indexOf(localChain.epoch(localIndex));
        if (shared >= 0)
        {
            return ownerChain.epoch(Math.max(shared, remoteIndex));
        }

        return remoteIndex >= 0 &&
            (isOlder(localChain, ownerChain) || ownerChain.epoch(remoteIndex) > localChain.epoch(localIndex)) ?
            ownerChain.epoch(remoteIndex) : localChain.epoch(localIndex);
    }

    /**
     * Detects that a market has continued without a node: the other chain has an established epoch that is newer than every epoch
     * the node knows to be established.
     *
     * @param localChain    the node's chain.
     * @param otherChain the part of its chain that the other node has sent.
     * @return that epoch, or {@link Epoch#NONE} if there is none.
     */
    public static long successor(final EpochChain localChain, final EpochChain otherChain)
    {
        final int remoteIndex = otherChain.newestEstablished();
        if (remoteIndex < 0)
        {
            return Epoch.NONE;
        }

        final long epoch = otherChain.epoch(remoteIndex);
        final int known = localChain.indexOf(epoch);
        final boolean isNew = known < 0 || !localChain.isEstablished(known);

        return isNew && epoch == newestEstablished(localChain, otherChain) ? epoch : Epoch.NONE;
    }

    private static boolean isOlder(final EpochChain localChain, final EpochChain ownerChain)
    {
        return !localChain.isEmpty() && ownerChain.position(0) > 1 &&
            localChain.epoch(localChain.size() - 1) < ownerChain.epoch(0);
    }

    /**
     * Returns the first epoch that a replica includes when it sends its chain to an owner. This is normally the newest shared
     * epoch, so that the owner receives all epochs that it may lack. An owner that ends in trimmed epochs needs the origin too.
     *
     * @param localChain    the replica's chain.
     * @param ownerChain the part of its chain that the owner has sent.
     * @return an index into the replica's chain.
     */
    public static int firstIndexToSend(final EpochChain localChain, final EpochChain ownerChain)
    {
        final int shared = newestShared(localChain, ownerChain);
        if (shared < 0 && !ownerChain.isEmpty() && isOlder(localChain, ownerChain))
        {
            return localChain.firstStated();
        }

        return endsInTrimmedEpoch(ownerChain, localChain) ? 0 : Math.max(0, shared);
    }

    /**
     * Returns whether an established epoch starts at or after a position.
     *
     * @param chain    the chain to search.
     * @param position the first position to consider.
     * @return true if there is such an epoch.
     */
    public static boolean isEstablishedFrom(final EpochChain chain, final long position)
    {
        for (int i = chain.size() - 1; i >= 0 && chain.position(i) >= position; i--)
        {
            if (chain.isEstablished(i))
            {
                return true;
            }
        }

        return false;
    }
}
