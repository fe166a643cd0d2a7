package io.belay.cli.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.belay.cli.common.CoordinatorQuery;
import io.belay.cli.common.DefineOptions;
import io.belay.cli.common.InputPath;
import io.belay.cli.journal.output.Format;
import io.belay.cli.watch.CommandDriver;
import io.belay.cli.watch.NodeReportClient;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorAdminClient;
import io.belay.driver.BelayDriver;
import io.belay.driver.Check;
import io.belay.driver.DriverConfig;
import io.belay.driver.LinkConfig;
import io.belay.journal.OutputFile;
import io.belay.node.NodeConfig;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.Durations;
import io.belay.support.internal.log.Loggers;
import io.belay.support.text.Paragraph;
import io.belay.transport.AeronStreams;
import io.belay.transport.Connector;
import io.belay.transport.internal.PathProbe;
import org.agrona.CloseHelper;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code belay doctor} command, which checks this machine against a configuration and suggests fixes. */
@Command(
    name = "doctor",
    header = "Checks this machine's setup and suggests fixes.",
    description = "Checks Java, the kernel, shared memory, disks, ports and network links against the requirements of the " +
        "configuration and its profile, and suggests a fix for each problem. The command changes nothing. Run it as the node's " +
        "user.",
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:no check failed",
        "1:a check failed, or gave a warning with --strict",
        "2:invalid command line or configuration",
        "6:the script cannot be written"},
    footerHeading = "%n",
    footer = {
        "IS is the value found, and WANTED is the value required. The check 'room' is",
        "free disk space, and the 'sync' checks measure fsync latency. In JSON, 'why' is",
        "the reason for a result and 'mend' is the suggested fix."},
    mixinStandardHelpOptions = true)
public final class DoctorCommand implements Callable<Integer>
{
    private static final long PROBE_NS_MAX = TimeUnit.MINUTES.toNanos(10);
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Path root;
    /** Null for the real network. */
    private final Network network;

    @Parameters(arity = "0..1", paramLabel = "FILE", converter = InputPath.class,
        description = "A node's property file (default: ~/.config/belay/belay.properties, else " +
            "/etc/belay/belay.properties, else none).")
    private Path file;

    @Option(names = "--probe", paramLabel = "DURATION", defaultValue = "10s",
        description = "How long to measure fsync latency on each journal's disk. The measurement competes with a node running " +
            "on that disk; 0 skips it (default: ${DEFAULT-VALUE}).")
    private String probe;

    @Option(names = "--strict", description = "Exits with status 1 for warnings as well as failures.")
    private boolean isStrict;

    @Option(names = "--fix-script", paramLabel = "FILE",
        description = "Writes a shell script with the fixes that can be automated. The script is not run.")
    private Path script;

    @Option(names = "--format", defaultValue = "text", description = "Output format: text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Mixin
    private DefineOptions defineOptions;

    @Spec
    private CommandSpec spec;

    /** The implementation that uses the real resolver and network. */
    private record SystemNetwork(Map<String, String> aeron) implements Network
    {
        @Override
        @SuppressWarnings("AddressSelection") // Takes the first address, as the media driver does.
        public InetAddress resolve(final String host) throws UnknownHostException
        {
            return InetAddress.getByName(host);
        }

        @Override
        public Map<String, Boolean> queryNodes(final NodeConfig config)
        {
            final Map<String, String> endpoints = new TreeMap<>();
            config.nodes().forEach((name, node) -> endpoints.put(name, node.endpoint()));
            try (BelayDriver driver = BelayDriver.launch(CommandDriver.configOf(config.link(), aeron));
                NodeReportClient client = new NodeReportClient(endpoints, driver.aeronDirectoryName()))
            {
                final Set<String> responders = client.query(CoordinatorQuery.TIMEOUT_NS).keySet();

                return endpoints.keySet().stream().collect(
                    Collectors.toMap(Function.identity(), (name) -> responders.contains(name) || client.isOldVersion(name)));
            }
        }

        @Override
        public Map<PathTarget, PathProbe.Result> probePaths(final List<PathTarget> targets, final LinkConfig link)
        {
            try (BelayDriver driver = BelayDriver.launch(DriverConfig.embedded().withLink(link));
                AeronStreams streams =
                    AeronStreams.connect(driver.aeronDirectoryName(), "belay-doctor", Connector.TIMEOUT_NS,
                        Loggers.debugHandler(DoctorCommand.class)))
            {
                final Map<PathTarget, PathProbe> probes = new HashMap<>();
                targets.forEach((target) -> probes.put(target, new PathProbe(
                    streams.aeron(), target.endpoint(), target.streamId(), target.datagramBytes(), System.nanoTime())));
                final Map<PathTarget, PathProbe.Result> results = new HashMap<>();
                while (results.size() < probes.size())
                {
                    LockSupport.parkNanos(POLL_INTERVAL_NS);
                    probes.forEach((target, probe) -> results.computeIfAbsent(target, (same) -> probe.poll(System.nanoTime())));
                }

                CloseHelper.closeAll(probes.values());

                return results;
            }
        }

        @Override
        public CoordinatorAdminClient.CoordinatorQueryResult queryCoordinators(final GroupMembers members, final LinkConfig link)
        {
            return CoordinatorQuery.query(
                members, CommandDriver.configOf(link, aeron), (client) -> client.query(CoordinatorQuery.TIMEOUT_NS));
        }
    }

    /** Creates the command for this machine's real file system and network. */
    public DoctorCommand()
    {
        this(Path.of("/"), null);
    }

    DoctorCommand(final Path root, final Network network)
    {
        this.root = root;
        this.network = network;
    }

    @Override
    public Integer call() throws IOException
    {
        final long probeNs = probeNs();
        final OutputFile output = null == script ? null : OutputFile.of(script);
        final PrintWriter err = spec.commandLine().getErr();
        final Settings settings = defineOptions.load(null == file ? null : List.of(file));
        final List<Check> checks = Doctor.runChecks(settings, root,
            null == network ? new SystemNetwork(settings.aeron()) : network, probeNs,
            (text) -> Paragraph.print(err, "belay: ", text));
        final boolean hasPassed =
            checks.stream().noneMatch((check) -> isStrict ? check.isProblem() : Check.Result.FAILURE == check.result());

        final PrintWriter out = null != output && output.isStandardOutput() ? err : spec.commandLine().getOut();
        if (Format.JSON == format)
        {
            out.println(DoctorReport.json(checks, hasPassed));
        }
        else
        {
            DoctorReport.print(checks, out);
        }

        out.flush();
        if (null != output)
        {
            output.write((stream) -> stream.write(FixScript.of(checks).getBytes(UTF_8)));
            Paragraph.print(err, "belay: ", "nothing was changed: review the script" +
                (output.isRegularFile() ? " " + script : "") + ", then run it with sh as root");
        }

        return hasPassed ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    private long probeNs()
    {
        try
        {
            final long ns = Durations.parseNs(probe);
            if (ns >= 0 && ns <= PROBE_NS_MAX)
            {
                return ns;
            }
        }
        catch (final NumberFormatException ignore)
        {
            // Reported below, like a value that is out of range.
        }

        throw new ParameterException(spec.commandLine(), "--probe " + probe + " is not a duration of at most " +
            Durations.text(PROBE_NS_MAX) + ", such as 30s; 0 skips the measurement");
    }
}
