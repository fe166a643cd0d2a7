package io.belay.bench.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.belay.bench.load.ChildResult;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Measurement;

/** Passes every call on to another system. A subclass adds steps or metrics. */
public abstract class ForwardingSystem implements LoadedSystem
{
    private final LoadedSystem system;
    private final Map<String, String> settings = new TreeMap<>();
    private final List<Figure> figures = new ArrayList<>();

    protected ForwardingSystem(final LoadedSystem system)
    {
        this.system = system;
    }

    /** Adds a setting to the final results. */
    protected final void report(final String key, final String value)
    {
        settings.put(key, value);
    }

    /** Adds a metric to the final results. */
    protected final void report(final Figure figure)
    {
        figures.add(figure);
    }

    @Override
    public Measurement run(final LoadPlan plan) throws RunException, IOException, InterruptedException
    {
        return system.run(plan);
    }

    @Override
    public void reachSteadyState() throws RunException, IOException, InterruptedException
    {
        system.reachSteadyState();
    }

    @Override
    public List<Measurement> turn(final LoadPlan plan, final int round) throws RunException, IOException, InterruptedException
    {
        return system.turn(plan, round);
    }

    @Override
    public void countResources(final int rounds) throws RunException, IOException, InterruptedException
    {
        system.countResources(rounds);
    }

    @Override
    public ChildResult end() throws RunException, InterruptedException
    {
        final ChildResult result = system.end();
        settings.putAll(result.settings());
        figures.addAll(result.figures());

        return new ChildResult(settings, figures);
    }
}
