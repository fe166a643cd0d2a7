package io.belay.cli.change;

import io.belay.cli.common.BackupPurge;
import io.belay.cli.common.ChangeOptions;
import io.belay.cli.common.ConfigOptions;
import io.belay.client.Change;
import io.belay.client.MarketReport;
import io.belay.client.Operator;
import io.belay.node.Settings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;

/** {@code belay market}: creates, closes, deletes and lists markets while the nodes run. */
@Command(
    name = "market",
    header = "Creates, closes, deletes and lists markets.",
    description = "Changes the markets of a running cluster. A market is open, then closed, then deleted, and its name is " +
        "never used again. Each command takes many names, and can be repeated.",
    subcommands = {
        MarketCommand.Create.class, MarketCommand.Close.class, MarketCommand.Delete.class, MarketCommand.Listing.class},
    mixinStandardHelpOptions = true)
public final class MarketCommand implements Callable<Integer>
{
    private static final String REFUSED = "1:the command was refused, or has failed and should be repeated";
    private static final String USAGE = "2:invalid command line or list of names";
    private static final String UNREACHABLE = "4:the media driver or node is not running";
    private static final String INTERNAL = "70:internal error";

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        throw new ParameterException(spec.commandLine(), "missing subcommand; use create, close, delete or list");
    }

    abstract static class Action implements Callable<Integer>
    {
        @Mixin
        MarketOptions markets;

        @Mixin
        ChangeOptions options;

        final MarketReport change(final List<String> names, final BiFunction<Operator, List<String>, MarketReport> command)
        {
            try (LocalOperators operators = connect())
            {
                return operators.change(names, command);
            }
        }

        final LocalOperators connect()
        {
            options.timeoutNs(); // An invalid option is reported before a missing node.

            return new LocalOperators(options);
        }
    }

    @Command(
        name = "create",
        header = "Creates markets.",
        description = "Creates markets, and waits until they accept appends. belay.markets.dynamic must allow the names, " +
            "and the belay.market.* settings give their placement. Run it on their configured owner.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {"0:the markets accept appends", REFUSED, USAGE, UNREACHABLE, INTERNAL},
        mixinStandardHelpOptions = true)
    static final class Create extends Action
    {
        @Override
        public Integer call()
        {
            return markets.print(options,
                change(markets.names(true), (operator, names) -> operator.createMarkets(names, options.timeoutNs())));
        }
    }

    @Command(
        name = "close",
        header = "Closes markets for good, and prints their last txids.",
        description = "Makes markets refuse new appends, and waits for those in progress. Reads, snapshots and failover " +
            "continue. A market cannot be reopened. Run it on their current owner.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {"0:the last txids are final", REFUSED, USAGE, UNREACHABLE, INTERNAL},
        mixinStandardHelpOptions = true)
    static final class Close extends Action
    {
        @Override
        public Integer call()
        {
            return markets.print(options,
                change(markets.names(true), (operator, names) -> operator.closeMarkets(names, options.timeoutNs())));
        }
    }

    @Command(
        name = "delete",
        header = "Deletes closed markets.",
        description = "Deletes closed markets, unless a backup, follower or named reader still needs them. Their frames stay " +
            "in the journal until retention deletes them. Run it on their current owner.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {"0:the markets are deleted", REFUSED, USAGE, UNREACHABLE, INTERNAL},
        mixinStandardHelpOptions = true)
    static final class Delete extends Action
    {
        @Option(names = "--force", description = "Delete them even if a backup, follower or named reader is behind.")
        private boolean isForced;

        @Option(names = "--purge-backup", description = "Then delete their backups from belay.files.cold too.")
        private boolean isPurging;

        @Mixin
        private ConfigOptions config;

        @Override
        public Integer call()
        {
            final List<String> names = markets.names(true);
            final Settings settings = config.settings(isPurging, Map.of());
            final BackupPurge purge = isPurging ? new BackupPurge(settings) : null;
            if (config.hasConfigOption() || settings.aeron().containsKey("aeron.dir"))
            {
                options.selectConfiguredDriver(settings);
            }

            final MarketReport report =
                change(names, (operator, part) -> operator.deleteMarkets(part, isForced, options.timeoutNs()));

            return markets.print(options, null != purge && report.isDone() ? purge(purge, names, report) : report);
        }

        private static MarketReport purge(final BackupPurge purge, final List<String> names, final MarketReport deletion)
        {
            try
            {
                return new MarketReport(Change.Ending.DONE, "backup objects purged: " + purge.purge(names), deletion.markets());
            }
            catch (final IOException ex)
            {
                return new MarketReport(Change.Ending.FAILED,
                    "the markets are deleted, but the purge has failed: " + ex.getMessage(), deletion.markets());
            }
        }
    }

    @Command(
        name = "list",
        header = "Lists markets and their states.",
        description = "Prints the named markets, or else all open and closed ones, each with the nodes that have not " +
            "confirmed its state. Only the owner knows the last txid.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {"0:the markets were listed", "1:a name is unknown, or the node refused", USAGE, UNREACHABLE, INTERNAL},
        mixinStandardHelpOptions = true)
    static final class Listing extends Action
    {
        @Override
        public Integer call()
        {
            final List<String> names = markets.names(false);
            try (LocalOperators operators = connect())
            {
                return markets.print(options, operators.list(names));
            }
        }
    }
}
