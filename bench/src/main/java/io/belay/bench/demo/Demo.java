package io.belay.bench.demo;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.process.Until;
import io.belay.bench.result.BenchJson;
import io.belay.driver.DriverProfile;
import io.belay.journal.OutputFile;
import io.belay.support.child.Jvm;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * The base class of all demos: a local cluster, checks that decide whether the demo passes, and a summary. Another thread may
 * close a demo at any time, which closes its cluster.
 */
abstract class Demo implements AutoCloseable
{
    static final String PROFILE = DriverProfile.ofMachine().profileName();
    static final long TIMEOUT_MS = 60_000;
    private static final long TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    private static final long POLL_INTERVAL_MS = 50;

    final DemoConfig config;
    final DemoConsole screen;
    final LocalCluster cluster;
    final RunDirectories directories;
    final RunProcesses processes;

    private final long startNs = System.nanoTime();
    private boolean isPassed = true;
    private volatile boolean isKeptForDiagnosis;
    private String summary = "";

    /** Creates a demo whose processes start quickly. They would end before the optimising compiler had repaid its CPU time. */
    Demo(final DemoConfig config, final DemoConsole screen) throws RunException
    {
        this(config, screen, quickStart());
    }

    Demo(final DemoConfig config, final DemoConsole screen, final JavaCommand java) throws RunException
    {
        this.config = config;
        this.screen = screen;
        cluster = new LocalCluster(config.out(), config.keep(), java);
        directories = cluster.directories();
        processes = cluster.processes();
    }

    static JavaCommand quickStart()
    {
        return JavaCommand.ofThisProcess().withFlags(Jvm.QUICK_START_FLAGS);
    }

    /** Runs the demo and its checks. */
    abstract Verdict run() throws RunException, IOException, InterruptedException;

    @SuppressWarnings("AnnotateFormatMethod") // The annotation would need a further library.
    static String text(final String format, final Object... values)
    {
        return String.format(Locale.ROOT, format, values);
    }

    /** Starts the media driver and both nodes, and waits until all markets are live at W=2. */
    final void startNodes(final List<String> markets, final List<String> nodeLines) throws RunException, InterruptedException
    {
        cluster.prepare(PROFILE, markets, nodeLines);
        cluster.start(OWNER, STANDBY);
        cluster.awaitLive(OWNER, 2, POLL_INTERVAL_MS, TIMEOUT_NS);
        screen.result("nodes", true, text("owner %s pid %d, standby %s pid %d, media driver pid %d  W=2",
            OWNER, cluster.process(OWNER).pid(), STANDBY, cluster.process(STANDBY).pid(), cluster.driver(OWNER).pid()));
    }

    final void launchCoordinator() throws RunException
    {
        screen.step("raft",
            "3 coordinators decide which node may run alone (W=1): one embedded in each node, and pid " +
            cluster.launchCoordinator().pid());
    }

    /** Waits for a condition. Returns false on timeout, and throws if a required process exits. */
    final boolean tryAwait(final Until.Condition<RunException> condition) throws RunException, InterruptedException
    {
        return cluster.holds(POLL_INTERVAL_MS, TIMEOUT_NS, condition);
    }

    final void await(final String failure, final Until.Condition<RunException> condition)
        throws RunException, InterruptedException
    {
        cluster.await(failure, POLL_INTERVAL_MS, TIMEOUT_NS, condition);
    }

    /** Prints the result of a check. A failed check fails the demo, whose directories are then kept. */
    final void check(final String subject, final boolean isOk, final String description)
    {
        screen.result(subject, isOk, description);
        isPassed &= isOk;
        keepForDiagnosis(!isPassed);
    }

    /** Sets whether the journals are kept for diagnosis even without {@code --keep}. */
    final void keepForDiagnosis(final boolean isWanted)
    {
        isKeptForDiagnosis = isWanted;
        cluster.keep(isKept());
    }

    final boolean isKeptForDiagnosis()
    {
        return isKeptForDiagnosis;
    }

    final boolean isKept()
    {
        return config.keep() || isKeptForDiagnosis;
    }

    final long elapsedMs()
    {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }

    /** Writes the summary, and returns whether all checks passed. */
    final boolean report(final String schema, final Map<String, Object> findings) throws IOException
    {
        final Map<String, Object> all = BenchJson.object("schema", schema, "passed", isPassed);
        all.putAll(findings);
        all.put("elapsedMs", elapsedMs());
        writeSummary(all);
        screen.step("report", directories.out() + "  (summary.json, log; the data directories were " +
            (isKept() ? "kept)" : "removed, use --keep to keep them)"));

        return isPassed;
    }

    final void writeSummary(final Map<String, Object> json) throws IOException
    {
        summary = BenchJson.text(json);
        OutputFile.of(directories.out().resolve("summary.json"))
            .write((to) -> to.write(summary.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the summary as JSON. It is empty until the demo has run. */
    final String summary()
    {
        return summary;
    }

    /** Completes the sentence "interrupted ...". Called on another thread. */
    String progress()
    {
        return "before the checks had finished";
    }

    @Override
    public void close()
    {
        cluster.close();
    }
}
