package io.belay.bench.process;

import java.nio.file.Path;

import io.belay.bench.flow.OrderTimes;
import io.belay.bench.load.ChildResult;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadIdleStrategies;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.LoadRun;
import io.belay.bench.load.Target;
import io.belay.bench.result.BenchJson;
import org.agrona.concurrent.SystemNanoClock;

/**
 * The main loop of a load generator process for one system under test. The process connects and prints READY. It then runs each
 * plan that its {@link LoadProcessHandle} sends, and replies with the measurement.
 */
public final class LoadProcess
{
    static final String END = "END";
    static final String MEASURED = "MEASURED ";

    /** The poll interval between loads. The client must be polled to keep its session alive. */
    private static final long IDLE_POLL_INTERVAL_MS = 100;

    /** Connects to a system under test, or throws a {@link LoadException} that gives the reason. */
    @FunctionalInterface
    public interface Connector
    {
        Target connect(ChildSpec spec, CompletionListener listener) throws InterruptedException;
    }

    private LoadProcess()
    {
    }

    /** Runs the load generator and exits the JVM. The only argument is a {@link ChildSpec} in JSON. */
    public static void run(final String[] args, final Connector connector) throws InterruptedException
    {
        final ChildSpec spec = BenchJson.ofLine(args[0], ChildSpec.class);
        ChildMain.run((parent) -> serve(spec, connector, parent), spec.data(), spec.shared());
    }

    private static void serve(final ChildSpec spec, final Connector connector, final ParentGuard parent)
        throws InterruptedException
    {
        final LoadRun run = new LoadRun(spec.system(), spec.round(), SystemNanoClock.INSTANCE, LoadIdleStrategies.of(spec.idle()),
            spec.pids(), (orders) -> OrderTimes.of(Path.of(orders)));
        try (Target target = connector.connect(spec, run))
        {
            run.target(target);
            System.out.println(ChildMain.READY + spec.system());
            for (String line = null; !END.equals(line); line = parent.line(IDLE_POLL_INTERVAL_MS))
            {
                target.poll();
                if (null != line)
                {
                    System.out.println(MEASURED + BenchJson.line(run.run(BenchJson.ofLine(line, LoadPlan.class))));
                }
            }

            System.out.println(ChildMain.DONE + BenchJson.line(new ChildResult(target.settings(), target.figures())));
        }
    }
}
