package io.belay.bench.followers;

import java.io.IOException;
import java.util.List;

import io.belay.bench.compare.ClusterComparison;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.ForwardingSystem;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.RunException;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.FollowerGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Measurement;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.bench.system.BelaySystem;

/** Compares the throughput with that of Aeron Cluster. A rate counts only as far as the follower keeps up with it. */
record RatePart(ClusterComparison comparison) implements Part<Trio>
{
    @Override
    public String name()
    {
        return "rate";
    }

    @Override
    public double seconds(final int rounds)
    {
        return comparison.seconds(rounds);
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return FollowerGoals.rate(found.results());
    }

    @Override
    public void measure(final Trio layout, final PartRecorder notes, final int rounds) throws IOException, InterruptedException
    {
        comparison.run(notes.found(), FollowerGoals.WITH_FOLLOWER, (site, plans) ->
        {
            final Trio trio = layout.in(site);
            trio.start(List.of(BelaySystem.marketName(0)), List.of());
            final BelaySystem system = BelaySystem.running(site, trio.settingsWith(List.of()), trio.network().hosts());

            return new Followed(system.loadInTurns(FollowerGoals.WITH_FOLLOWER, plans, JavaCommand.ofThisProcess()), trio, notes);
        }, rounds);
    }

    private static final class Followed extends ForwardingSystem
    {
        private final Trio trio;
        private final PartRecorder notes;

        Followed(final LoadedSystem system, final Trio trio, final PartRecorder notes)
        {
            super(system);
            this.trio = trio;
            this.notes = notes;
        }

        @Override
        public List<Measurement> turn(final LoadPlan plan, final int round) throws RunException, IOException, InterruptedException
        {
            final List<Measurement> measured = super.turn(plan, round);
            final long endNs = System.nanoTime();
            trio.awaitCopies();
            final long catchUpNs = System.nanoTime() - endNs;
            for (final Measurement each : measured.stream().filter((result) -> round > 0 && result.valid()).toList())
            {
                notes.figure(FollowerGoals.WITH_FOLLOWER + ".catch-up", round, catchUpNs / 1e6, "ms",
                    "from the end of the load until the follower reports all entries");
                report(new Figure(FollowerGoals.SUSTAINED_RATE, round,
                    each.rate() * plan.lengthNs() / (plan.lengthNs() + catchUpNs), "/s", "appends, including that time"));
            }

            return measured;
        }
    }
}
