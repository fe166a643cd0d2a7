package io.belay.cli.change;

import io.belay.cli.common.ChangeOptions;
import io.belay.cli.common.InputPath;
import io.belay.client.MarketInfo;
import io.belay.client.MarketReport;
import io.belay.client.internal.OperatorRequest;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.JsonLine;
import io.belay.support.text.TextTable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The options and logic that the subcommands of {@code belay market} share. */
final class MarketOptions
{
    @Parameters(paramLabel = "NAME", description = "Markets, at most 10,000.")
    private List<String> arguments = List.of();

    @Option(names = "--file", paramLabel = "FILE", converter = InputPath.class,
        description = "File with one name on each line, or - for standard input.")
    private Path file;

    @Option(names = "--json", description = "The same as --format json.")
    private boolean isJson;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    /** Reads and validates the names. Call it only once. */
    List<String> names(final boolean isRequired)
    {
        final List<String> names = new ArrayList<>(arguments);
        if (null != file)
        {
            try (InputStream in = InputPath.STANDARD_INPUT.equals(file) ? null : Files.newInputStream(file))
            {
                names.addAll(MarketNameList.read(null == in ? System.in : in));
            }
            catch (final IOException | IllegalArgumentException ex)
            {
                throw new ParameterException(spec.commandLine(), "--file " + file + ": " + (Files.isReadable(file) ?
                    ex.getMessage() : "the file does not exist, or this user may not read it"), ex);
            }
        }

        if (names.isEmpty() && (isRequired || null != file))
        {
            throw new ParameterException(spec.commandLine(), "no market is named: pass names, or a --file that has some");
        }

        try
        {
            return new OperatorRequest(OperatorRequest.Kind.LIST, names, 0).names();
        }
        catch (final IllegalArgumentException ex)
        {
            throw new ParameterException(spec.commandLine(), ex.getMessage(), ex);
        }
    }

    /** Prints a result, and returns the exit status. */
    int print(final ChangeOptions options, final MarketReport report)
    {
        final PrintWriter out = spec.commandLine().getOut();
        if (isJson || options.isJson())
        {
            out.println(json(report));
        }
        else
        {
            if (!report.markets().isEmpty())
            {
                table(report.markets()).print(out);
            }
            report.markets().stream().filter((market) -> !market.problem().isEmpty())
                .forEach((market) -> out.println(market.name() + ": " + market.problem()));
            if (!report.isDone() || !"list".equals(spec.name()))
            {
                out.println(spec.name() + ": " + report.ending() + (report.text().isEmpty() ? "" : "; " + report.text()));
            }
            else if (report.markets().isEmpty())
            {
                out.println("There are no markets.");
            }
        }
        out.flush();

        return report.isDone() ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    private static TextTable<MarketInfo> table(final List<MarketInfo> markets)
    {
        final TextTable<MarketInfo> table = new TextTable<>(markets);
        table.left("MARKET", MarketInfo::name);
        table.left("STATE", (market) -> market.state().name());
        table.left("OWNER", (market) -> orDash(market.owner()));
        table.left("STANDBY", (market) -> orDash(market.standby()));
        table.right("LAST-TXID", (market) -> market.lastTxid() < 0 ? "-" : Long.toString(market.lastTxid()));
        table.left("UNCONFIRMED", (market) -> orDash(String.join(",", market.unconfirmed())));

        return table;
    }

    private static String orDash(final String text)
    {
        return text.isEmpty() ? "-" : text;
    }

    private String json(final MarketReport report)
    {
        final JsonLine line = new JsonLine();
        line.text("command", spec.name());
        line.text("ending", report.ending().name());
        line.text("text", report.text());
        line.objects("markets", report.markets(), (market) ->
        {
            line.text("name", market.name());
            line.text("state", market.state().name());
            line.text("owner", market.owner());
            line.text("standby", market.standby());
            line.numberOrNull("lastTxid", market.lastTxid() < 0 ? null : market.lastTxid());
            line.texts("unconfirmed", market.unconfirmed());
            line.text("problem", market.problem());
        });

        return line.take();
    }
}
