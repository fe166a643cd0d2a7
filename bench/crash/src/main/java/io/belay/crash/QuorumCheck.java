package io.belay.crash;

import java.util.List;
import java.util.Set;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.Span;
import io.belay.bench.audit.Violations;
import io.belay.bench.audit.Violations.Kind;
import io.belay.wire.Epoch;

/**
 * Checks that appends were acknowledged only in epochs that permit their W, and only while the required replicas could have
 * stored them. Not thread-safe.
 */
final class QuorumCheck
{
    private final Violations violations = new Violations();
    private final List<Append> durable;

    /**
     * @param appends the appends of all trading processes.
     */
    QuorumCheck(final List<Append> appends)
    {
        durable = appends.stream().filter(Append::isDurable).toList();
    }

    Violations violations()
    {
        return violations;
    }

    /**
     * Checks that every acknowledgement at W=1 came from an epoch with W=1, for an append that the same owner numbered in or
     * before that epoch.
     *
     * @param degradedEpochs the epochs with W=1.
     */
    QuorumCheck checkDegradedAcks(final Set<Long> degradedEpochs)
    {
        for (final Append append : durable)
        {
            if (append.w() < 2 && degradedEpochs.stream().noneMatch((epoch) -> isBy(append, epoch)))
            {
                violations.add(Kind.UNDUE, "acknowledged at W=1 outside any epoch with W=1: " + append);
            }
        }

        return this;
    }

    private static boolean isBy(final Append append, final long soleEpoch)
    {
        return soleEpoch >= append.epoch() &&
            (append.isRepeated() || Epoch.nodeId(soleEpoch) == Epoch.nodeId(append.epoch()));
    }

    /**
     * Checks that no append was both sent and acknowledged while a required replica was unavailable. An append sent earlier may
     * have been stored already, with its acknowledgement delayed by a paused process or a slow disk.
     */
    QuorumCheck checkNoAcksDuring(final List<Span> outages)
    {
        for (final Append append : durable)
        {
            outages.stream().filter((outage) -> breaks(append, outage)).findFirst().ifPresent((outage) ->
                violations.add(Kind.UNDUE, "acknowledged " + (append.endedNs() - outage.fromNs()) / 1_000_000 +
                    " ms after " + outage.why() + ": " + append));
        }

        return this;
    }

    private static boolean breaks(final Append append, final Span outage)
    {
        return (append.w() > 1 || (Span.NO_NODE != outage.node() && append.soleHolder() == outage.node())) &&
            outage.contains(append.sentNs()) && outage.contains(append.endedNs());
    }
}
