package io.belay.crash;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.AppendState;
import io.belay.bench.audit.Frame;
import io.belay.bench.audit.JournalAudit;
import io.belay.bench.audit.Span;
import io.belay.bench.audit.Violations;
import io.belay.bench.audit.Violations.Kind;

/**
 * Compares the outcomes that trading processes received with the contents of journals. Works on lists of frames and reads no
 * files. Not thread-safe.
 */
final class HistoryCheck
{
    private final Violations violations = new Violations();
    private final List<Append> appends;

    /**
     * @param appends the appends of all trading processes.
     */
    HistoryCheck(final List<Append> appends)
    {
        this.appends = appends.stream().sorted(Comparator.comparingLong(Append::number)).toList();
        appends.stream().filter((append) -> AppendState.DISOWNED == append.fate())
            .forEach((append) -> violations.add(Kind.DISOWNED, append.toString()));
    }

    Violations violations()
    {
        return violations;
    }

    /**
     * Checks that a journal contains every acknowledged append as it was acknowledged. Appends that overlap one of the
     * {@code doubts} intervals may be missing.
     */
    HistoryCheck holds(final String node, final Map<Long, List<Frame>> journal, final List<Span> doubts)
    {
        return holds(node, journal, doubts, (append) -> true);
    }

    /** Like {@link #holds}, but only for the appends that this machine's journal must contain before it has caught up. */
    HistoryCheck holdsAlready(
        final String node, final int index, final Map<Long, List<Frame>> journal, final List<Span> doubts)
    {
        return holds(node, journal, doubts, (append) -> append.w() > 1 || append.soleHolder() == index);
    }

    private HistoryCheck holds(
        final String node, final Map<Long, List<Frame>> journal, final List<Span> doubts,
        final Predicate<Append> isToBeHeld)
    {
        // For an append that the other machine acknowledged at W=1, this journal may contain an earlier attempt that it will
        // truncate.
        final JournalAudit audit = new JournalAudit(node, appends.stream().filter(isToBeHeld).toList(), Map.of());
        journal.values().forEach((frames) -> frames.forEach(audit::acknowledged));
        audit.checkNoneLost((append) -> doubts.stream().noneMatch((doubt) -> isInDoubt(append, doubt)));
        violations.addAll(audit.violations());

        return this;
    }

    /** Returns whether a power cut excuses the loss of an append. A cut of one machine never excuses an append at W=2. */
    private static boolean isInDoubt(final Append append, final Span doubt)
    {
        final boolean isMeant = Span.NO_NODE == doubt.node() ||
            (1 == append.w() && (append.isRepeated() || append.soleHolder() == doubt.node()));

        return isMeant && doubt.overlaps(append.sentNs(), append.endedNs());
    }

    /** Checks that every frame of a journal occurs once and in order, was sent by a client, and was not refused. */
    HistoryCheck isSound(final String node, final Map<Long, List<Frame>> journal)
    {
        return isSound(node, journal, Map.of());
    }

    /** Applies the same check to the frames after {@code heads}, the last checked frame of each market. */
    HistoryCheck isSound(final String node, final Map<Long, List<Frame>> journal, final Map<Long, Frame> heads)
    {
        final JournalAudit audit = new JournalAudit(node, appends, heads);
        journal.values().forEach((frames) -> frames.forEach(audit::checkFrame));
        violations.addAll(audit.violations());

        return this;
    }

    /** Checks that two journals contain identical frames. */
    HistoryCheck areEqual(final Map<Long, List<Frame>> one, final Map<Long, List<Frame>> other)
    {
        final Set<Long> marketIds = new HashSet<>(one.keySet());
        marketIds.addAll(other.keySet());
        for (final long marketId : marketIds)
        {
            final List<Frame> frames = one.getOrDefault(marketId, List.of());
            final List<Frame> others = other.getOrDefault(marketId, List.of());
            for (int i = 0; i < Math.max(frames.size(), others.size()); i++)
            {
                final Frame frame = i < frames.size() ? frames.get(i) : null;
                final Frame twin = i < others.size() ? others.get(i) : null;
                if (null == frame || !frame.equals(twin))
                {
                    violations.add(Kind.ALTERED, "the journals diverge: " + frame + " and " + twin);
                    break;
                }
            }
        }

        return this;
    }

    /**
     * Checks that the outcomes are consistent with each other: no txid is assigned twice, and an append that was sent after
     * another was acknowledged is ordered after it.
     */
    HistoryCheck isConsistent()
    {
        appends.stream().filter(Append::isDurable).collect(Collectors.groupingBy(Append::marketId)).values().forEach((durable) ->
        {
            final Map<Long, Append> byTxid = new HashMap<>();
            for (final Append append : durable)
            {
                final Append other = byTxid.put(append.txid(), append);
                if (null != other)
                {
                    violations.add(Kind.DOUBLED, "two appends have the same txid: " + other + " and " + append);
                }
            }

            isInRealTimeOrder(durable);
        });

        return this;
    }

    private void isInRealTimeOrder(final List<Append> durable)
    {
        final List<Append> bySent = new ArrayList<>(durable);
        bySent.sort(Comparator.comparingLong(Append::sentNs));
        final List<Append> byEnded = new ArrayList<>(durable);
        byEnded.sort(Comparator.comparingLong(Append::endedNs));
        Append last = null;
        int ended = 0;
        for (final Append append : bySent)
        {
            while (ended < byEnded.size() && byEnded.get(ended).endedNs() < append.sentNs())
            {
                final Append candidate = byEnded.get(ended++);
                last = null == last || candidate.txid() > last.txid() ? candidate : last;
            }

            if (null != last && (append.txid() <= last.txid() || isNotLater(append, last)))
            {
                violations.add(Kind.REORDERED, append + " was sent after this was acknowledged: " + last);
            }
        }
    }

    private static boolean isNotLater(final Append append, final Append last)
    {
        return 0 != append.hlc() && 0 != last.hlc() && append.hlc() <= last.hlc();
    }
}
