package io.belay.crash;

import java.util.List;

import io.belay.crash.FaultKind.Injection;
import io.belay.crash.FaultKind.Need;

/**
 * The list of all fault kinds, including operator actions.
 */
final class Faults
{
    /** All kinds, in the order of the summary table. */
    static final List<FaultKind> ALL = List.of(
        kind("kill-owner", kill(Target.OWNER)),
        kind("kill-standby", kill(Target.STANDBY)),
        kind("kill-driver", kill(Target.DRIVER), Need.DRIVER),
        kind("kill-client", kill(Target.CLIENT)),
        kind("kill-reader", kill(Target.READER)),
        kind("kill-coordinator", kill(Target.COORDINATOR), Need.COORDINATOR),
        kind("kill-both", ProcessFaults::killBoth),
        kind("pause-owner", pause(Target.OWNER), Need.LIVING),
        kind("pause-standby", pause(Target.STANDBY), Need.LIVING),
        kind("pause-driver", pause(Target.DRIVER), Need.LIVING, Need.DRIVER),
        kind("pause-client", pause(Target.CLIENT), Need.LIVING),
        kind("pause-reader", pause(Target.READER), Need.LIVING),
        kind("power-one", (name, pair, random) -> DiskFaults.cutPower(name, pair, random, false), Need.VOLUMES),
        kind("power-both", (name, pair, random) -> DiskFaults.cutPower(name, pair, random, true), Need.VOLUMES),
        kind("disk-full", DiskFaults::fill, Need.VOLUMES, Need.LIVING), // A node refuses to start on a full disk.
        kind("disk-fail-once", disk(FaultControl.Mode.FAIL_ONCE), Need.LIBRARY, Need.LIVING),
        kind("disk-fail", disk(FaultControl.Mode.FAIL), Need.LIBRARY, Need.LIVING),
        kind("disk-delay", disk(FaultControl.Mode.DELAY), Need.LIBRARY, Need.LIVING),
        kind("disk-rot", DiskFaults::corrupt, Need.WHOLE_JOURNAL, Need.CALM), // The other replica must be intact.
        kind("partition-full", (name, pair, random) -> LinkFaults.partition(name, pair, random, false), Need.NAMESPACES),
        kind("partition-one-way", (name, pair, random) -> LinkFaults.partition(name, pair, random, true), Need.NAMESPACES),
        kind("link-loss", (name, pair, random) -> LinkFaults.disturb(name, pair, random, true), Need.NAMESPACES, Need.NFT),
        kind("link-duplicates", (name, pair, random) -> LinkFaults.disturb(name, pair, random, false), Need.NAMESPACES, Need.NFT),
        kind("clock-jump", ProcessFaults::jumpClock, Need.LIBRARY, Need.LIVING),
        kind("operator-restart", OperatorFaults::restart, Need.LIVING),
        kind("operator-handover", OperatorFaults::handOver),
        kind("operator-promote", (name, pair, random) -> OperatorFaults.promote(name, pair, random, false)),
        kind("operator-promote-alone", (name, pair, random) -> OperatorFaults.promote(name, pair, random, true)),
        kind("mistake-same-directory", OperatorFaults::startTwice, Need.LIVING),
        kind("mistake-two-owners", OperatorFaults::exchangeOwners, Need.LIVING));

    private Faults()
    {
    }

    private static FaultKind kind(final String name, final Injection injection, final Need... needs)
    {
        return new FaultKind(name, injection, List.of(needs));
    }

    private static Injection kill(final Target target)
    {
        return (name, pair, random) -> ProcessFaults.kill(name, pair, random, target);
    }

    private static Injection pause(final Target target)
    {
        return (name, pair, random) -> ProcessFaults.pause(name, pair, random, target);
    }

    private static Injection disk(final FaultControl.Mode mode)
    {
        return (name, pair, random) -> DiskFaults.disturb(name, pair, random, mode);
    }
}
