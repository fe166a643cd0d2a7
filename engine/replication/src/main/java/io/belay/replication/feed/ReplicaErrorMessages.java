package io.belay.replication.feed;

import io.belay.sbe.wal.StateReason;
import io.belay.wire.Epoch;

/**
 * Messages for operators that explain why a replica does not follow an owner, or why an owner steps down, and how to fix it. The
 * caller prefixes most of them with the name of the replica.
 */
public final class ReplicaErrorMessages
{
    public static final String CANNOT_STORE = "entries cannot be stored or read back; see the error log of that node";
    public static final String CANNOT_READ = "a corrupt frame was received; see the error log of that node";
    public static final String DUPLICATE_JOURNAL_ID =
        "its journal has the same id as the local journal, so one is a copy of the other and " +
        "they count as one replica. Find out which node was given a copied directory; stop that node, move its journal " +
        "directory away, and start it again so that it resynchronises from the other node. Leave the original in place, " +
        "and keep the moved directory: it may have entries that the original lacks";

    public static final String FOREIGN = "its journal belongs to another cluster: it was created independently of the local " +
        "journal and shares no entry with it, even if node and market names match. One of the two nodes was started on the " +
        "wrong directory. Find out which, stop it, and start it on its own directory, or on an empty one so that it " +
        "resynchronises from the other node. Keep the wrong directory: it may contain the only copy of the other cluster's " +
        "frames";

    static final String NO_COMPLETE_REPLICA =
        "neither its journal nor the local journal is known to contain all acknowledged entries: " +
        "this node lost its disk and has restored only part of the log, and the standby has returned with a different journal. " +
        "Put the standby's previous journal directory back; until then the market accepts no appends";

    public static final String FENCED = "the replica has seen another node's attempt to own this market, so this node retries " +
        "with a higher epoch. This is normal after a promotion; if there was none, check belay.market.owner on both nodes";
    public static final String ACCEPT_LOSS = ". Restart the market's other node to avoid any loss; if it will never return, " +
        "--accept-loss promotes this node anyway, and shows which entries each node has";
    public static final String NOT_GRANTED = "the coordinators do not permit this node to run degraded (W=1), or are unreachable";
    public static final String FOLLOWS_ANOTHER = "this node has discovered a newer owner";

    private ReplicaErrorMessages()
    {
    }

    public static String notFollowing(final ReplicaStatus status, final long entryLengthMax)
    {
        return switch (status.reason)
        {
            case FENCED -> FENCED;
            case OWNED -> "the replica follows another owner, which was promoted; if there was no promotion, check " +
                "belay.market.owner on both nodes";
            case ENTRY_LENGTH -> "the replica stores entries of at most " + status.entryLengthMax + " bytes, but the owner " +
                "accepts up to " + entryLengthMax + "; set belay.frame.length.max to the same value on both nodes";
            default -> switch (status.code)
            {
                case UNKNOWN_MARKET -> "the market is not configured on that node; compare the configurations of both nodes";
                case SERVER_INTERNAL -> CANNOT_STORE;
                default -> "the replica responded with " + status.code;
            };
        };
    }

    /**
     * Describes diverged logs. Clients may have received acknowledgements from both, so only an operator can choose between them.
     */
    public static String diverged(final String divergedEntries, final String market, final String localNode, final String standby)
    {
        final String keepLocal = "'belay assign --node " + localNode + " --market " + market + " --standby " + standby +
            " --accept-loss'";
        final String keepOther = "'belay promote --node " + standby + " --market " + market + " --accept-loss'";

        return "diverged logs: the standby has " + divergedEntries +
            ", which are committed or in an established epoch there, but " +
            "which the local journal lacks. Nothing has been discarded. If the previous directory of one of the nodes was " +
            "moved away, stop that node and put the directory back. Otherwise choose one log. To keep this node's log, run " +
            keepLocal + ". To keep the standby's log and lose the entries that only this node has, stop this node, run " +
            keepOther + ", start this node, and assign it as the standby of the new owner with --accept-loss";
    }

    /** Describes an unresponsive node that may have newer entries than an owner whose disk was replaced. */
    public static String mayHaveNewerEntries(final String market, final String unresponsiveNode, final String standby)
    {
        return "this node's disk was replaced, and node '" + unresponsiveNode +
            "' is unresponsive and may have newer entries than '" +
            standby + "'. Start that node; if it will never return, 'belay promote --node " + standby +
            " --market " + market + " --accept-loss' continues with that node's entries, or from txid 1 if it has none";
    }

    /**
     * Returns a suffix that explains how a market gets its second replica back, or an empty string if it has one or needs none.
     */
    public static String secondReplicaAdvice(
        final String market, final int w, final boolean isLive, final String partner, final boolean isArbitrated)
    {
        if (partner.isEmpty() || (2 == w && isLive))
        {
            return "";
        }

        if (isArbitrated && 2 == w)
        {
            return "; the market accepts no appends until node '" + partner + "' has caught up, or the coordinators permit " +
                "this node to run degraded (W=1): 'belay cluster status' shows the market's replicas";
        }

        final String command = "'belay assign --market " + market + " --standby NODE";

        return 1 == w ?
            ", until node '" + partner + "' has caught up; if that node does not return, " + command +
                "' gives the market another standby" :
            "; the market accepts no appends until node '" + partner + "' has caught up. If that node will never return, " +
            command +
                " --old-disk-is-wiped' gives the market another standby, and 'none' in place of NODE lets it run without one " +
                "(W=1)";
    }

    /** Describes an entry that does not fit the WAL stream, because the Aeron term length was reduced after it was appended. */
    static String tooLong(final int length, final int lengthMax)
    {
        return "an entry of " + length + " bytes exceeds the maximum message length between nodes, " + lengthMax +
            "; set a larger belay.wal.term.length on both nodes";
    }

    /**
     * Describes the discovery that another node owns the market.
     *
     * @param isLocalEmpty whether the local journal has no epoch of the market, in which case the market was not taken over from
     *                   this node.
     */
    public static String newerOwner(final String replica, final String newOwner, final long successor, final boolean isLocalEmpty)
    {
        if (isLocalEmpty)
        {
            return newOwner + " owns the market with epoch " + Epoch.toString(successor) + ", and this node's journal does not " +
                "have it yet, as after a rebuild or a disk replacement. The configured owner applies only to a new market; " +
                "'belay rebalance' or 'belay handover' can move the market here once this node is its standby";
        }

        return replica + " has epoch " + Epoch.toString(successor) + ": " + (replica.equals(newOwner) ? "that node" : newOwner) +
            " became the owner of the market while this node was down or unresponsive. If neither an operator nor " +
            "failover.after caused this, check belay.market.owner on both nodes";
    }

    public static String unknownEpoch(final long epoch)
    {
        return "another node has epoch " + Epoch.toString(epoch) + " of this market, which is in neither the local journal nor " +
            "the standby's: a disk was replaced, and the market had continued on other nodes";
    }

    public static String notOwner(final StateReason reason)
    {
        return StateReason.NOT_ELIGIBLE == reason ?
            "this node is not eligible to own the market: the newest epoch does not name the local journal as an in-sync " +
            "replica, or gives the degraded-mode permit to the other node" :
            "the local journal records another node as the owner of the market";
    }
}
