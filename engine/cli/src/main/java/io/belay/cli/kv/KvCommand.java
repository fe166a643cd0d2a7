package io.belay.cli.kv;

import io.belay.cli.common.ConfigOptions;
import io.belay.cli.common.KvSettings;
import io.belay.cli.common.ReloadFollower;
import io.belay.cli.journal.output.GracefulStop;
import io.belay.cli.log.ProcessLog;
import io.belay.kv.serve.ProcessConfig;
import io.belay.kv.serve.StoreProcess;
import io.belay.node.NodeConfig;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.support.internal.CopyOnWrite;
import io.belay.support.internal.log.Loggers;
import io.belay.support.process.ServiceManager;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import static java.lang.System.Logger.Level.WARNING;

/** The {@code belay kv} command: the store server and the client subcommands. */
@Command(
    name = "kv",
    header = "Serves, reads and writes a replicated key-value store.",
    description = {
        "A store is replicated through the logs of its own markets, set by belay.kv.NAME.markets. It begins as one shard in " +
            "the first market, and 'belay kv split' moves ranges of keys to the others. 'belay kv serve' runs on each " +
            "node's machine, with the node's configuration, and maintains a replica of the store. A write that exits with " +
            "status 0 is as durable as an append. Old versions stay readable for the duration belay.kv.NAME.history."},
    mixinStandardHelpOptions = true)
public final class KvCommand implements Callable<Integer>
{
    private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final List<Class<?>> SUBCOMMANDS = List.of(
        Serve.class, KvReads.Get.class, KvWrites.Put.class, KvWrites.Delete.class, KvReads.Scan.class,
        KvReads.Count.class, KvWrites.Add.class, KvWrites.Expire.class, KvTransaction.class, KvWatch.class,
        KvReads.History.class, KvExport.class, KvImport.class, KvResend.class, KvWrites.Compact.class, KvStatus.class,
        KvUpgrade.class, KvShards.class, KvSplit.class, KvMerge.class, KvPartition.class, KvLocks.class, KvHeat.class);

    @Spec
    private CommandSpec spec;

    /**
     * Builds the command line for one invocation. Registering all subcommands takes longer than running most of them.
     *
     * @param subcommand the only subcommand to register. If there is none of that name, all are registered.
     */
    public static CommandLine commandLine(final String subcommand)
    {
        final List<Class<?>> named =
            SUBCOMMANDS.stream().filter((type) -> type.getAnnotation(Command.class).name().equals(subcommand)).toList();
        final CommandLine commandLine = new CommandLine(new KvCommand());
        (named.isEmpty() ? SUBCOMMANDS : named).forEach(commandLine::addSubcommand);

        return commandLine;
    }

    @Override
    public Integer call()
    {
        throw new ParameterException(spec.commandLine(), "missing subcommand: " + String.join(", ", spec.subcommands().keySet()));
    }

    /** Runs the replicas of all configured stores. */
    @Command(
        name = "serve",
        description = "Runs a replica of every configured store until it is stopped. The process waits for its node if " +
            "necessary; the node never waits for it.",
        footer = {"Exit status: 2 invalid command line or configuration, 6 the directory is in use,",
            "the disk is full, or the market contains other frames, 70 internal error,",
            "143 terminated."},
        mixinStandardHelpOptions = true)
    static final class Serve implements Callable<Integer>
    {
        @Mixin
        private ConfigOptions options;

        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() throws IOException
        {
            final Settings all = options.settings();
            ProcessLog.configure(all);
            final System.Logger log = ProcessLog.of(spec);
            final ProcessConfig config = new KvSettings(all).process();
            final ReloadFollower reloads = new ReloadFollower(all, log);
            final PrintWriter out = spec.commandLine().getOut();
            final PrintWriter err = spec.commandLine().getErr();
            try (GracefulStop gracefulStop = new GracefulStop(); StoreProcess process = new StoreProcess(config, log))
            {
                CopyOnWrite.warning(config.directory()).ifPresent((warning) -> log.log(WARNING, warning));
                System.gc(); // Collect the start-up garbage now, so that later collections are short.
                final NodeConfig node = NodeConfig.from(all);
                node.scheduling().compiler().applySetting(Loggers.lines(log));
                node.scheduling().standaloneCompiler(node.driverProfile(), node.idle()).applyDefault(Loggers.lines(log));
                ProcessLog.printReady(out,
                    "READY kv stores=" + String.join(",", process.runningStores()) + " dir=" + config.directory() +
                    (config.address().isEmpty() ? "" : " endpoint=" + config.address()));
                ServiceManager.notifyReady(System.getenv(), err);
                while (!gracefulStop.isRequested())
                {
                    process.check();
                    reloads.poll((next) -> process.reload(new KvSettings(next).process()));
                    LockSupport.parkNanos(CHECK_INTERVAL_NS);
                }
            }

            return ExitCodes.OK;
        }
    }
}
