package io.belay.cli.config;

import io.belay.cli.common.DefineOptions;
import io.belay.cli.common.InputPath;
import io.belay.cli.config.ConfigComparison.Difference;
import io.belay.driver.Check;
import io.belay.driver.DriverRefusedException;
import io.belay.driver.Machine;
import io.belay.driver.Preflight;
import io.belay.kv.wire.NodeAddresses;
import io.belay.node.ConfigException;
import io.belay.node.MarketSettings;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.Endpoint;
import io.belay.node.config.KvKeys;
import io.belay.node.runtime.ConfiguredNode;
import io.belay.support.text.Paragraph;
import io.belay.support.text.TerminalText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** {@code belay config check}: validates a node's configuration file, and optionally compares it with another machine's. */
@Command(
    name = "check",
    header = "Validates a configuration file, or compares two.",
    description = {
        "Checks whether a node would start with FILE, and prints the errors and warnings that the node would print. Use it " +
            "before you deploy a change. No directory or address that the file names is opened. If the file does not set " +
            "belay.node, it is checked for each node that it defines.",
        "",
        "With FILE2, also compares the effective settings of the two machines, except machine-specific ones, and marks those " +
            "that must agree. Environment variables are then ignored."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the configuration is valid",
        "1:the files differ in a setting that must agree",
        "2:invalid command line or configuration"},
    mixinStandardHelpOptions = true)
final class ConfigCheckCommand implements Callable<Integer>
{
    /** A machine with unlimited resources. The file may belong to another machine, so local limits must not fail the check. */
    private static final Machine UNLIMITED_MACHINE = new Machine(
        Integer.MAX_VALUE, Path.of("/"), "tmpfs", 0, Long.MAX_VALUE / 2, Integer.MAX_VALUE, Integer.MAX_VALUE);

    @Parameters(index = "0", paramLabel = "FILE", converter = InputPath.class, description = "Properties file of one machine.")
    private Path file;

    @Parameters(index = "1", arity = "0..1", paramLabel = "FILE2", converter = InputPath.class,
        description = "Properties file of another machine in the same cluster.")
    private Path other;

    @Mixin
    private DefineOptions defineOptions;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        final List<ConfiguredNode> nodes = check(file);
        final int code = null == other ? ExitCodes.OK : printDifferences(ConfigComparison.between(nodes, check(other)));
        spec.commandLine().getOut().flush();

        return code;
    }

    private List<ConfiguredNode> check(final Path path)
    {
        final Settings settings = null == other ?
            defineOptions.load(List.of(path)) : Settings.load(List.of(path), Map.of(), new Properties(), defineOptions.values());
        final String prefix = null == other ? "" : path + ": ";
        try
        {
            final List<ConfiguredNode> nodes = ConfiguredNode.allOf(settings);
            final Set<String> warnings = new LinkedHashSet<>();
            nodes.forEach((node) -> warnings.addAll(node.warnings()));
            nodes.forEach((node) -> checkDriver(node, warnings));
            nodes.forEach((node) -> checkShards(node, warnings));
            warnings.forEach((text) -> spec.commandLine().getErr().println("belay: WARNING " + TerminalText.of(prefix + text)));
            nodes.forEach((node) -> spec.commandLine().getOut().println(TerminalText.of(
                path + ": node " + node.name() + " would start in " + node.config().directory() +
                (settings.has("belay.dir") ? "" : ", " + ConfiguredNode.SERVICE_ORIGIN))));
            final MarketSettings markets = nodes.get(0).config().marketSettings();
            if (markets.hasDynamicMarkets())
            {
                spec.commandLine().getOut().println(TerminalText.of(path + ": markets that match " +
                    String.join(",", markets.dynamicPatterns()) + " can be created, up to " + markets.marketsMax() + " in all"));
            }

            return nodes;
        }
        catch (final ConfigException ex)
        {
            throw new ConfigException(prefix + ex.getMessage());
        }
    }

    /**
     * Checks the media driver settings. A problem is an error for an embedded driver, but only a warning for a separate one,
     * which may be started with a different file.
     */
    private static void checkDriver(final ConfiguredNode node, final Set<String> warnings)
    {
        for (final String refusal : driverErrors(node))
        {
            if (node.config().driverEmbedded())
            {
                throw new ConfigException(refusal);
            }

            warnings.add("no media driver would start with this file: " + refusal);
        }
    }

    /** The shards of a store can have owners on different machines, which its clients and processes must all reach. */
    private static void checkShards(final ConfiguredNode node, final Set<String> warnings)
    {
        final KvKeys keys = new KvKeys(node.settings());
        final List<String> names = keys.nodes().stream().map(NodeAddresses::node).toList();
        final long machineCount = names.stream().flatMap((name) -> node.address(name, "endpoint").stream()).map(Endpoint::host)
            .map((host) -> Endpoint.isLoopback(host) ? "" : host).distinct().count();
        final List<String> missing = names.stream().flatMap((name) -> Stream.of("kv", "clients")
            .filter((suffix) -> node.address(name, suffix).isEmpty()).map((suffix) -> "belay.node." + name + "." + suffix))
            .toList();
        if (machineCount > 1 && !missing.isEmpty())
        {
            keys.stores().stream().filter((store) -> store.markets().size() > 1).forEach((store) -> warnings.add(
                "store " + store.name() + " has several markets, but cannot reach a shard whose owner is on another machine: " +
                "set " + String.join(", ", missing)));
        }
    }

    private static List<String> driverErrors(final ConfiguredNode node)
    {
        try
        {
            node.config().link().requireFileWhereSealed();

            return Preflight.checks(node.driver(), UNLIMITED_MACHINE).stream()
                .filter((check) -> Check.Result.FAILURE == check.result())
                .map((check) -> check.reason() + "; fix: " + check.fix()).toList();
        }
        catch (final DriverRefusedException ex)
        {
            return List.of(ex.getMessage());
        }
    }

    private int printDifferences(final List<Difference> differences)
    {
        final PrintWriter out = spec.commandLine().getOut();
        for (final Difference difference : differences)
        {
            out.println();
            Paragraph.print(out, "", difference.key() + (difference.mustAgree() ? " MUST AGREE" : " may differ"));
            Paragraph.print(out, "  ", file + ": " + (difference.first().isEmpty() ? "-" : difference.first()));
            Paragraph.print(out, "  ", other + ": " + (difference.second().isEmpty() ? "-" : difference.second()));
        }

        final long count = differences.stream().filter(Difference::mustAgree).count();
        out.println();
        out.println(differences.isEmpty() ? "the effective settings are identical" :
            0 == count ? "the files agree on all settings that must agree" :
            "the files differ in " + count + " of the settings that must agree: use the same value in both files");

        return 0 == count ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }
}
