package io.belay.bench.faults;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import io.belay.bench.change.RecoveryRun;
import io.belay.bench.network.HostLink;
import io.belay.bench.process.RunException;
import io.belay.bench.result.FaultGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Goals;
import io.belay.bench.result.RecoveryGoals;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.sbe.wal.WalFrameEncoder;

/**
 * Measures a catch-up through a bottleneck, during live appends. The bytes sent are counted at the owner's interface, so they
 * include all headers and retransmissions.
 */
record CatchUpPart(Duration duration) implements Part<LinkedPair>
{
    private static final int MEGABITS_PER_SECOND = 200;
    private static final int QUEUE_BYTES = 256 << 10;
    private static final int LIVE_RATE = 500;
    private static final int ENTRY_BYTES = MessageHeaderEncoder.ENCODED_LENGTH + WalFrameEncoder.BLOCK_LENGTH +
        WalFrameEncoder.bytesHeaderLength() + Goals.BYTES;
    /** About as many frames as the link carries. */
    private static final int FRAMES_PER_SECOND = 50_000;

    @Override
    public String name()
    {
        return "catch-up";
    }

    @Override
    public double seconds(final int rounds)
    {
        return rounds * (2 * duration.seconds() + 10);
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return FaultGoals.catchUp(found.results());
    }

    @Override
    public void measure(final LinkedPair pair, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        pair.start(LinkedPair.RATE, RecoveryRun.DEGRADE_SOON);
        final RecoveryRun run = pair.run();
        for (int round = 1; round <= rounds; round++)
        {
            final long txid = pair.market(OWNER).txid();
            run.killStandby();
            run.append((long)(FRAMES_PER_SECOND * duration.seconds()));
            pair.hosts().onBothLinks((link) -> link.limitRate(MEGABITS_PER_SECOND, QUEUE_BYTES));
            final long sentBefore = pair.hosts().link(OWNER).sentBytes();
            final AtomicLong catchUpNs = new AtomicLong();
            run.trade(LIVE_RATE, () -> catchUpNs.set(run.restartStandby().countedNs()))
                .addTo(notes.found(), RecoveryGoals.CATCHING_UP, round, "catch-up");

            final double copied = (double)(pair.market(OWNER).txid() - txid) * ENTRY_BYTES;
            notes.figure(FaultGoals.CATCH_UP_BYTES, round, (pair.hosts().link(OWNER).sentBytes() - sentBefore) / copied, "x",
                "bytes sent per byte of the entries");
            notes.figure(FaultGoals.CATCH_UP_RATE, round, copied * Byte.SIZE * 1e3 / catchUpNs.get(), "Mbit/s",
                "entries copied");
            notes.figure("catch-up.dropped", round, (double)pair.hosts().link(STANDBY).overflowedPackets(), "",
                "packets that overflowed the queue");
            pair.hosts().onBothLinks(HostLink::heal);
        }
    }
}
