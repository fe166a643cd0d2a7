package io.belay.cli.config;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;

import io.belay.cli.common.Defines;
import io.belay.cli.common.InputPath;
import io.belay.cli.config.Differences.Difference;
import io.belay.driver.Check;
import io.belay.driver.DriverRefusedException;
import io.belay.driver.Machine;
import io.belay.driver.Preflight;
import io.belay.node.ConfigException;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.runtime.ConfiguredNode;
import io.belay.support.text.Paragraph;
import io.belay.support.text.TerminalText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code belay config check}: validates a node's configuration file, and optionally compares it with another machine's. */
@Command(
    name = "check",
    description = {
        "Says whether a node would start with a file, in the node's own words. It opens nothing that the file names. A file " +
            "that leaves belay.node to the service is checked for each node in it.",
        "With the files of two machines it also shows what differs in effect, apart from keys that belong to one machine. " +
            "The variables of this shell do not count then."},
    footer = {
        "Exit codes: 0 it would start, 1 the two files differ where they must agree,",
        "2 wrong command line or configuration."},
    mixinStandardHelpOptions = true)
final class ConfigCheckCommand implements Callable<Integer>
{
    /** A machine with unlimited resources. The file may belong to another machine, so local limits must not fail the check. */
    private static final Machine AMPLE = new Machine(
        Integer.MAX_VALUE, Path.of("/"), "tmpfs", 0, Long.MAX_VALUE / 2, Integer.MAX_VALUE, Integer.MAX_VALUE);

    @Parameters(index = "0", paramLabel = "FILE", converter = InputPath.class, description = "Property file of a machine.")
    private Path file;

    @Parameters(index = "1", arity = "0..1", paramLabel = "FILE2", converter = InputPath.class,
        description = "That of another machine of the same cluster.")
    private Path other;

    @Mixin
    private Defines defines;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        final List<ConfiguredNode> nodes = check(file);
        final int code = null == other ? ExitCodes.OK : show(Differences.between(nodes, check(other)));
        spec.commandLine().getOut().flush();

        return code;
    }

    private List<ConfiguredNode> check(final Path path)
    {
        final Settings settings = null == other ?
            defines.over(List.of(path)) : Settings.load(List.of(path), Map.of(), new Properties(), defines.values());
        final String where = null == other ? "" : path + ": ";
        try
        {
            final List<ConfiguredNode> nodes = ConfiguredNode.allOf(settings);
            final Set<String> warnings = new LinkedHashSet<>();
            nodes.forEach((node) -> warnings.addAll(node.warnings()));
            nodes.forEach((node) -> checkDriver(node, warnings));
            warnings.forEach((text) -> spec.commandLine().getErr().println("belay: WARNING " + TerminalText.of(where + text)));
            nodes.forEach((node) -> spec.commandLine().getOut().println(TerminalText.of(
                path + ": node " + node.name() + " would start in " + node.config().directory() +
                (settings.has("belay.dir") ? "" : ", " + ConfiguredNode.SERVICE))));

            return nodes;
        }
        catch (final ConfigException ex)
        {
            throw new ConfigException(where + ex.getMessage());
        }
    }

    /**
     * Checks the media driver settings. A problem is an error for an embedded driver, but only a warning for a separate one,
     * which may be started with a different file.
     */
    private static void checkDriver(final ConfiguredNode node, final Set<String> warnings)
    {
        for (final String refusal : refusalsOfDriver(node))
        {
            if (node.config().driverEmbedded())
            {
                throw new ConfigException(refusal);
            }

            warnings.add("no media driver would start with this file: " + refusal);
        }
    }

    private static List<String> refusalsOfDriver(final ConfiguredNode node)
    {
        try
        {
            node.config().link().requireFileWhereSealed();

            return Preflight.checks(node.driver(), AMPLE).stream().filter((check) -> Check.Result.FAILURE == check.result())
                .map((check) -> check.why() + "; mend: " + check.mend()).toList();
        }
        catch (final DriverRefusedException ex)
        {
            return List.of(ex.getMessage());
        }
    }

    private int show(final List<Difference> differences)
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
        out.println(differences.isEmpty() ? "no difference in effect" : 0 == count ? "they agree where they must" :
            "they differ in " + count + " that must agree: give both files the same value there");

        return 0 == count ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }
}
