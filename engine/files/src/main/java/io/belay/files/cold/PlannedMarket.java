package io.belay.files.cold;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.segment.SegmentHead;
import io.belay.files.store.SegmentStore;
import io.belay.journal.HlcText;
import io.belay.wire.Epoch;
import io.belay.wire.MarketId;

/**
 * One market in a rebuild. Chooses among the market's histories, and maintains a {@link MarketPlan} that uses no corrupt or
 * deleted object. A plan that avoids a corrupt object is accepted only if it loses none of that object's data.
 */
public final class PlannedMarket
{
    private static final int LISTINGS_MAX = 4;

    private final SegmentStore store;
    private final String name;
    private final HistoryChoice choice;
    private final Map<ObjectName, CorruptObjectException> corrupt = new LinkedHashMap<>();
    private RebuildGoal goal;
    private List<ObjectName> objects = List.of();
    private List<HistoryBranch> branches = List.of();
    private List<History> histories = List.of();
    private List<Fork> rejectedForks = List.of();
    private HistoryBranch chosen;
    private Fork stopFork;
    private MarketPlan plan;
    private String failureReason;

    /**
     * The description of a history for the operator.
     *
     * @param end         the header of the history's last object.
     * @param isAbandoned see {@link HistoryBranch}.
     * @param isChosen    whether the rebuild uses this history.
     */
    public record History(SegmentHead end, boolean isAbandoned, boolean isChosen)
    {
    }

    PlannedMarket(final SegmentStore store, final String name, final RebuildGoal goal, final HistoryChoice choice)
    {
        this.store = store;
        this.name = name;
        this.goal = goal;
        this.choice = choice;
    }

    /** Lists the market's objects and creates a new plan from them. */
    void update() throws IOException
    {
        update(ObjectName.list(store, MarketId.of(name), 0));
    }

    /**
     * Creates a new plan from a listing.
     *
     * @param listed the names of all objects of the market.
     * @throws CorruptObjectException if the rebuild needs an object that is corrupt.
     */
    void update(final List<ObjectName> listed) throws IOException
    {
        objects = listed;
        int listings = 1;
        while (true)
        {
            try
            {
                makePlan();

                return;
            }
            catch (final CorruptObjectException ex)
            {
                if (!markCorrupt(ex))
                {
                    throw ex;
                }
            }
            catch (final NoSuchFileException ex)
            {
                if (++listings > LISTINGS_MAX)
                {
                    throw new NoSuchFileException(ex.getFile(), null, "listed, but missing when it was read. Objects were " +
                        "missing in " + LISTINGS_MAX + " attempts: if 'belay files run' is writing to this cold tier, try again");
                }

                objects = ObjectName.list(store, MarketId.of(name), 0); // A running writer has merged or pruned the object.
            }
        }
    }

    /** Ends this plan and all later ones at a txid that the plan includes, even if a running writer uploads more. */
    void endAt(final long txid) throws IOException
    {
        final MarketPlan.Point last = plan.last();
        goal = txid < last.txid() ? goal.upTo(txid, goal.hlc()) : goal.upTo(goal.txid(), last.hlc());
        if (txid < last.txid())
        {
            update(objects);
        }
    }

    /** Excludes a corrupt object from future plans. Returns false if the object was already known to be corrupt. */
    boolean markCorrupt(final CorruptObjectException corruption)
    {
        return null == corrupt.putIfAbsent(corruption.name(), corruption);
    }

    /** Returns the forks at which the competing histories diverge from the chosen one. */
    List<Fork> competingForks() throws IOException
    {
        final List<Fork> forks = new ArrayList<>();
        for (final HistoryBranch other : active())
        {
            if (null != chosen && other.end().epoch() > chosen.end().epoch())
            {
                Fork.above(chosen.end().epoch(), other.history()).stream().findFirst().ifPresent(forks::add);
            }
        }

        return forks;
    }

    /**
     * Creates a new plan that excludes the history of the cluster that created the given forks in other markets. A market shows
     * no conflict if the outranked cluster has not written to it since the fork, but its only history still belongs to the other
     * cluster.
     */
    void reject(final List<Fork> forks) throws IOException
    {
        if (HistoryChoice.Kind.OUTRANKED == choice.kind() && 1 == active().size())
        {
            rejectedForks = forks;
            update(objects);
        }
    }

    private void makePlan() throws IOException
    {
        branches = HistoryBranch.all(store, objects.stream().filter(Predicate.not(corrupt::containsKey)).toList());
        plan = null;
        stopFork = null;
        chosen = choose();
        histories = new ArrayList<>();
        for (final HistoryBranch branch : branches.size() > 1 ? branches : List.<HistoryBranch>of())
        {
            histories.add(new History(SegmentHead.of(store, branch.end()), branch.isAbandoned(), branch.equals(chosen)));
        }

        if (null != chosen)
        {
            plan = new MarketPlan(
                store, MarketId.of(name), chosen.history(), null == stopFork ? goal : goal.upToEpoch(stopFork.epoch() - 1));
        }

        failureReason = null == plan ? noHistoryReason() : plan.failureReason();
        if (null == failureReason)
        {
            plan.last();
        }

        for (final CorruptObjectException corruption : corrupt.values())
        {
            if (objects.contains(corruption.name()) && isNeeded(corruption.name()))
            {
                throw corruption;
            }
        }
    }

    private List<HistoryBranch> active()
    {
        return branches.stream().filter(Predicate.not(HistoryBranch::isAbandoned)).toList();
    }

    /** Returns the chosen history, or null if the choice does not identify exactly one. */
    private HistoryBranch choose() throws IOException
    {
        final List<HistoryBranch> active = active();
        if (active.isEmpty())
        {
            return null;
        }

        return switch (choice.kind())
        {
            case NONE -> 1 == active.size() ? active.get(0) : null;
            case HIGHEST -> active.get(0);
            case OUTRANKED -> 1 == active.size() ? beforeRejectedFork(active.get(0)) : 2 == active.size() ? active.get(1) : null;
            case EPOCH -> branches.stream().filter((branch) -> choice.matchesEpoch(branch.end().epoch())).findFirst()
                .orElse(null);
        };
    }

    private HistoryBranch beforeRejectedFork(final HistoryBranch highest) throws IOException
    {
        for (final Fork fork : rejectedForks.isEmpty() ? List.<Fork>of() : Fork.above(Epoch.NONE, highest.history()))
        {
            if (rejectedForks.stream().anyMatch(fork::isOfSameOperation))
            {
                stopFork = fork;

                return branches.stream()
                    .filter((branch) -> branch.end().epoch() >= fork.previousEpoch() && branch.end().epoch() < fork.epoch())
                    .findFirst().orElse(highest);
            }
        }

        return highest;
    }

    private String noHistoryReason()
    {
        if (branches.isEmpty())
        {
            return "the market has no entries in " + store;
        }

        if (HistoryChoice.Kind.EPOCH == choice.kind())
        {
            return "no history of the market ends in epoch " + choice.epoch() + "; they end in " +
                branches.stream().map((branch) -> Epoch.toString(branch.end().epoch())).toList();
        }

        return active().size() + " clusters have written competing histories of this market. Choose one with " +
            (2 == active().size() ? "--history highest, --history outranked or " : "--history highest or ") +
            "--history " + name + "=EPOCH";
    }

    /** Returns whether the current plan may lose data because it was created without the given object. */
    private boolean isNeeded(final ObjectName object) throws IOException
    {
        if (null != failureReason)
        {
            return branches.isEmpty() || (null != plan && !plan.isCreatedAfterGoal());
        }

        final long lastPosition = plan.last().position();
        if (!object.hasEntries())
        {
            return plan.lacksBeginning() && object.last() <= lastPosition;
        }

        if (plan.lacksBeginning() && object.first() < plan.from())
        {
            return true;
        }

        final boolean isNamed = HistoryChoice.Kind.HIGHEST == choice.kind() || HistoryChoice.Kind.EPOCH == choice.kind();
        if ((plan.reachesGoal() && lastPosition < object.first()) || (isNamed && object.epoch() < chosen.end().epoch()))
        {
            return false;
        }

        for (final HistoryBranch branch : branches)
        {
            if (!branch.history().excludes(object))
            {
                return false;
            }
        }

        return true; // The object is the end of the chosen history, or of one that may compete with it.
    }

    public String name()
    {
        return name;
    }

    /**
     * Returns the reason why the market cannot be rebuilt, worded to follow "cannot be rebuilt: ", or null if it can be rebuilt.
     */
    public String failureReason()
    {
        return failureReason;
    }

    /** Returns the plan, or null if no history was chosen. */
    public MarketPlan plan()
    {
        return plan;
    }

    /** Returns the market's histories, highest epoch first. The list is empty if there is only one history. */
    public List<History> histories()
    {
        return histories;
    }

    /** Returns whether more than one history is not abandoned. */
    boolean hasConflict()
    {
        return active().size() > 1;
    }

    /** Returns whether the plan stops before a fork created by a cluster whose history was rejected in other markets. */
    public boolean endsBeforeFork()
    {
        return null != stopFork;
    }

    /** Returns the errors for the objects that were found corrupt and are not used. */
    public Collection<CorruptObjectException> corruptObjects()
    {
        return corrupt.values();
    }

    /** Returns the highest epoch of all histories, including their corrupt objects. */
    long highestEpoch()
    {
        return objects.stream().filter((object) -> ObjectName.Kind.ORIGIN != object.kind())
            .mapToLong(ObjectName::epoch).max().orElse(Epoch.NONE);
    }

    /** Returns the Unix time in milliseconds of the newest entry in any history. */
    long newestMs()
    {
        return histories.stream().mapToLong((history) -> history.end().lastHlc()).max().orElse(plan.end().lastHlc()) >>>
            HlcText.LOGICAL_BITS;
    }

    /** Returns the id of the journal in which the market was created, or {@code ifUnknown} if there is no origin object. */
    long origin(final long ifUnknown)
    {
        return objects.stream().filter((object) -> ObjectName.Kind.ORIGIN == object.kind())
            .mapToLong(ObjectName::epoch).findFirst().orElse(ifUnknown);
    }
}
