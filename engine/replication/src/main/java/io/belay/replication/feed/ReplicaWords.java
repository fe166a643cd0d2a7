package io.belay.replication.feed;

import io.belay.sbe.wal.StateReason;
import io.belay.wire.Epoch;

/**
 * Messages for operators that explain why a replica does not follow an owner, or why an owner steps down, and how to fix it. The
 * caller prefixes most of them with the name of the replica.
 */
public final class ReplicaWords
{
    public static final String CANNOT_STORE = "it cannot store, or not read back; see its errors";
    public static final String CANNOT_READ = "it received a frame that cannot be read; see its errors";
    public static final String IS_COPY = "its journal and the own one have the same id, so one is a copy of the other and " +
        "both count as one disk. Find out which node was given a copied folder; stop that node, move its journal " +
        "folder away and start it: it is filled from the other one. Leave the original where it is";

    public static final String FOREIGN = "its journal belongs to another cluster than the own one: the two were begun " +
        "apart and share no entry, whatever nodes and markets are called. One of the two nodes was started on a wrong " +
        "directory: find out which, stop it, and start it on its own directory, or on an empty one, which is filled from " +
        "the other node. Keep the wrong directory: it may hold the only copy of the other cluster's frames";

    static final String NO_HOLDER = "neither its journal nor the own one is among those that were acknowledged from: " +
        "this node lost its disk and has taken back only a part, and the standby comes with another journal. Give it " +
        "its former journal folder again; nothing is numbered before";

    public static final String FENCED = "it has heard of another attempt to own this market, and the next one of this node " +
        "goes above it. That is what a promotion leaves behind; if there was none, check belay.market.owner on both nodes";
    public static final String ACCEPT_LOSS = ". Start the market's other node again and nothing is lost; when it never comes " +
        "back, --accept-loss promotes this one all the same, and shows what each node holds";
    public static final String NOT_GRANTED = "the coordinators do not let this node go on alone, or cannot be reached";
    public static final String FOLLOWS_ANOTHER = "this node has learnt of a newer owner";

    private ReplicaWords()
    {
    }

    public static String notFollowing(final Statement said, final long entryLengthMax)
    {
        return switch (said.reason)
        {
            case FENCED -> FENCED;
            case OWNED -> "it takes the market from another node, which was promoted; if none was, check " +
                "belay.market.owner on both nodes";
            case ENTRY_LENGTH -> "it stores entries of at most " + said.entryLengthMax + " bytes, but here up to " +
                entryLengthMax + " may be appended; set belay.frame.length.max alike on both nodes";
            default -> switch (said.code)
            {
                case UNKNOWN_MARKET -> "it does not know the market; compare the configurations of both nodes";
                case SERVER_INTERNAL -> CANNOT_STORE;
                default -> "it answers " + said.code;
            };
        };
    }

    /**
     * Describes diverged logs. Clients may have received acknowledgements from both, so only an operator can choose between them.
     */
    public static String diverged(final String onlyThere, final String market, final String ownNode, final String standby)
    {
        final String keepOwn = "'belay assign --node " + ownNode + " --market " + market + " --standby " + standby +
            " --accept-loss'";
        final String keepOther = "'belay promote --node " + standby + " --market " + market + " --accept-loss'";

        return "two histories: it holds " + onlyThere + ", established or committed there, which the own journal lacks. " +
            "Nothing is dropped. Where the former directory of one of the nodes was moved away, stop that node and put it " +
            "back. Else choose one. To keep this node's: " + keepOwn + ". To keep the other, and lose what only this " +
            "node holds: stop this node, " + keepOther + ", start this node, assign it there likewise";
    }

    /** Describes an unresponsive node that may have newer entries than an owner whose disk was replaced. */
    public static String mayHoldMore(final String market, final String silentNode, final String standby)
    {
        return "this node's disk was replaced, and node '" + silentNode + "' is silent: it may have kept the market since " +
            "'" + standby + "' last did. Start it; when it never comes back, 'belay promote --node " + standby +
            " --market " + market + " --accept-loss' goes on with what is left";
    }

    /**
     * Returns a suffix that explains how a market gets its second replica back, or an empty string if it has one or needs none.
     */
    public static String secondDisk(
        final String market, final int w, final boolean isLive, final String partner, final boolean isArbitrated)
    {
        if (partner.isEmpty() || (2 == w && isLive))
        {
            return "";
        }

        if (isArbitrated && 2 == w)
        {
            return "; it takes no appends until node '" + partner + "' has caught up, or the coordinators let this node go on " +
                "alone: 'belay cluster status' shows who keeps it";
        }

        final String command = "'belay assign --market " + market + " --standby NODE";

        return 1 == w ?
            ", until node '" + partner + "' has caught up; when that does not come back, " + command +
                "' gives the market another standby" :
            "; it takes no appends until node '" + partner + "' has caught up. When that never comes back, " + command +
                " --old-disk-is-wiped' gives the market another standby, and 'none' in place of NODE lets it go on alone";
    }

    /** Describes an entry that does not fit the WAL stream, because the Aeron term length was reduced after it was appended. */
    static String tooLong(final int length, final int lengthMax)
    {
        return "an entry of " + length + " bytes, and a message between nodes has at most " + lengthMax +
            "; set a larger belay.wal.term.length on both nodes";
    }

    /**
     * Describes the discovery that another node owns the market.
     *
     * @param isOwnEmpty whether the local journal has no epoch of the market, in which case the market was not taken over from
     *                   this node.
     */
    public static String succeeded(final String replica, final String newOwner, final long successor, final boolean isOwnEmpty)
    {
        if (isOwnEmpty)
        {
            return newOwner + " owns the market with epoch " + Epoch.toString(successor) + ", and this node's journal does not " +
                "have it yet, as after a rebuild or a disk replacement. The configured owner applies only to a new market; " +
                "'belay rebalance' or 'belay handover' can move the market here once this node is its standby";
        }

        return replica + " holds epoch " + Epoch.toString(successor) + ": " + (replica.equals(newOwner) ? "it" : newOwner) +
            " has come to own the market while this node was away or silent. When neither an operator nor failover.after did " +
            "that, check belay.market.owner on both nodes";
    }

    public static String isHeld(final long epoch)
    {
        return "another node holds epoch " + Epoch.toString(epoch) + " of this market, of which neither the own " +
            "journal nor the standby's knows anything: a disk was replaced, and the market had gone on elsewhere";
    }

    public static String notOwner(final StateReason reason)
    {
        return StateReason.NOT_ELIGIBLE == reason ?
            "this node may not go on with the market: its newest epoch does not name this journal as one that holds " +
                "all, or gives the right to go on alone to the other node" :
            "the own journal says that another node owns the market";
    }
}
