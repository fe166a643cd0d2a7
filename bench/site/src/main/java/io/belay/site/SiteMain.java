package io.belay.site;

import io.belay.bench.command.SiteCommand;
import io.belay.bench.network.EthernetSwitch;
import io.belay.bench.network.Network;
import io.belay.bench.process.ParentGuard;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.result.BenchJson;
import io.belay.crash.FaultLibrary;
import io.belay.crash.SystemProgram;
import io.belay.node.cli.ExitCodes;
import io.belay.support.internal.HeapGrowthMonitor;
import io.belay.support.thread.Daemons;
import org.agrona.IoUtil;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The process of {@code belay bench site}. The namespaces, with their processes and disks, end with it, even if it is killed. */
public final class SiteMain
{
    private SiteMain()
    {
    }

    public static void main(final String[] args) throws InterruptedException
    {
        new ParentGuard(List.of());
        HeapGrowthMonitor.start();
        try
        {
            System.exit(run(BenchJson.ofLine(args[0], SiteCommand.Plan.class)) ? ExitCodes.OK : ExitCodes.NEGATIVE);
        }
        catch (final RunException | IOException | UncheckedIOException | UnsupportedOperationException ex)
        {
            System.err.println("belay bench site: " + (ex instanceof FileSystemException ? ex : ex.getMessage()));
            System.exit(ex instanceof RunException refusal ? refusal.exitCode() : ExitCodes.PRECONDITION);
        }
    }

    /** Returns the reason why this machine cannot run the test, or null. */
    static String unsupportedReason()
    {
        return Stream.of(SystemProgram.whyNotAsRoot("prometheus", "mkfs.ext4", "perl"), FaultLibrary.whyNot(),
            EthernetSwitch.unsupportedReason("192.0.2.1"), Files.exists(Path.of("/dev/loop-control")) ? null : "no loop devices")
            .filter(Objects::nonNull).findFirst().orElse(null);
    }

    private static boolean run(final SiteCommand.Plan plan) throws RunException, IOException, InterruptedException
    {
        final List<Event> events = Event.select(plan.only(), plan.hasFollowers());
        final Path directory = Path.of(plan.directory());
        RunDirectories.requireEmpty(directory);
        if (plan.directory().matches(".*[ :].*"))
        {
            throw new RunException(ExitCodes.USAGE,
                "LD_PRELOAD cannot load a library from '" + directory + "': choose a --dir without spaces and colons");
        }

        final String reason = unsupportedReason();
        if (null != reason)
        {
            throw new RunException(ExitCodes.PRECONDITION, reason + "; 'belay bench site --help' lists what the test needs");
        }

        final PrintWriter out = new PrintWriter(System.out, true, UTF_8);
        final Path logFile = Files.createDirectories(directory).resolve("site.log");
        try (PrintWriter log = new PrintWriter(Files.newBufferedWriter(logFile), true))
        {
            final Timeline timeline = new Timeline(
                out, log, Check.of(plan.hasFollowers()), ExpectedFailures.parse(SiteReport.resource("expected-failures.txt")));
            timeline.begin("install", "Belay from its tar file; the log of all processes is " + logFile);
            runSite(plan, events, timeline);
            SiteReport.print(timeline, out);
            out.println("The report is " + Files.writeString(directory.resolve("report.html"), SiteReport.html(plan, timeline)));

            return timeline.hasPassed();
        }
    }

    private static void runSite(final SiteCommand.Plan plan, final List<Event> events, final Timeline timeline)
        throws IOException, InterruptedException
    {
        final Path directory = Path.of(plan.directory()).toRealPath(); // A link would lead out of a host's mounts.
        final Installation installation = Installation.create(Path.of(plan.sourceTree()), directory.resolve("belay"));
        final Installation release =
            plan.hasFollowers() ? Installation.ofRelease(Path.of(plan.release()), installation.root().resolve("release")) : null;
        try (Network network = Network.create(directory, Network.Family.IPV4,
            Stream.concat(Site.MACHINES.stream(), Stream.of(Site.OFFICE)).toArray(String[]::new)))
        {
            if (CpuSharing.HAS_FEW_CORES)
            {
                Daemons.create("cpu-sharing", new CpuSharing(timeline)::run).start();
            }

            network.host(Site.OFFICE).enter();
            new SiteRun(plan, new Site(network, plan, installation, timeline), release, timeline).run(events);
        }
        finally
        {
            IoUtil.delete(installation.root().toFile(), true);
        }
    }
}
