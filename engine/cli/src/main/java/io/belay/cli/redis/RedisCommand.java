package io.belay.cli.redis;

import io.belay.cli.common.FatalErrors;
import io.belay.cli.common.ReloadFollower;
import io.belay.cli.journal.output.GracefulStop;
import io.belay.cli.log.ProcessLog;
import io.belay.cli.watch.RedisStatusFile;
import io.belay.driver.BelayDriver;
import io.belay.node.ConfigException;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.redis.RedisGateway;
import io.belay.redis.server.Server;
import io.belay.support.process.ServiceManager;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import static java.lang.System.Logger.Level.WARNING;

/** {@code belay redis}: runs a gateway for Redis clients until it is stopped. */
@Command(
    name = "redis",
    header = "Serves a key-value store and markets to Redis clients.",
    description = {
        "Runs a gateway that speaks the Redis protocol. It serves the keys of one store, and the markets that you list as " +
            "streams. A write is answered once it is committed. The gateway stores nothing, so run as many as you need. It " +
            "waits for the media driver, the nodes and 'belay kv serve' if they are not running.",
        "",
        "To follow a failover to another machine, the gateway needs belay.node.NAME.clients and belay.node.NAME.kv of all " +
            "nodes in its configuration, and --from for markets.",
        "",
        "An address other than loopback requires --password-file, and either TLS or --trusted-network. The options override " +
            "the settings belay.redis.*: for example, --read-markets overrides belay.redis.read.markets."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "2:invalid command line or configuration, such as an unknown store or market, or an unusable password file",
        "4:no store is configured, and none is served on this machine",
        "6:cannot listen on the address, or cannot use the media driver",
        "70:internal error",
        "130:interrupted (Ctrl-C)",
        "143:terminated (SIGTERM)"},
    abbreviateSynopsis = true,
    mixinStandardHelpOptions = true)
public final class RedisCommand implements Callable<Integer>
{
    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    /** Longer than {@link RedisGateway#close} waits for the replies to commands that have started. */
    private static final long SHUTDOWN_TIMEOUT_MS = 15_000;

    @Mixin
    private RedisOptions options;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException
    {
        final Settings all = options.settings();
        ProcessLog.configure(all);
        final System.Logger log = ProcessLog.of(spec);
        final RedisSettings settings = new RedisSettings(all, Runtime.getRuntime().maxMemory());
        final ReloadFollower reloads = new ReloadFollower(all, log);
        settings.warnings().forEach((warning) -> log.log(WARNING, "WARNING " + warning));
        try (GracefulStop gracefulStop = new GracefulStop(SHUTDOWN_TIMEOUT_MS);
            BelayDriver embedded = settings.launchDriverIfNeeded())
        {
            final String driver = null == embedded ? settings.machineDriver() : embedded.aeronDirectoryName();
            final boolean isPortRandom = 0 == settings.address().getPort();
            try (RedisGateway gateway = start(settings, driver);
                RedisStatusFile status = new RedisStatusFile(Path.of(driver), gateway.address(), isPortRandom))
            {
                final StatusPublisher publisher = new StatusPublisher(gateway, status, log);
                publisher.publish();
                if (!BelayDriver.isAliveIn(driver))
                {
                    log.log(WARNING,
                        "WARNING no media driver is running in " + driver + ", so commands fail until 'belay driver' is started");
                }

                final PrintWriter out = spec.commandLine().getOut();
                ProcessLog.printReady(out, "READY redis" + settings.describe() + " address=" + Server.text(gateway.address()));
                ServiceManager.notifyReady(System.getenv(), spec.commandLine().getErr());
                while (!gracefulStop.isRequested())
                {
                    requireNoFailure(gateway);
                    FatalErrors.requireRunning(embedded);
                    reloads.poll((next) -> settings.reload(next, gateway));
                    publisher.publish();
                    LockSupport.parkNanos(CHECK_INTERVAL_NS);
                }
            }
        }

        return ExitCodes.OK;
    }

    private RedisGateway start(final RedisSettings settings, final String driver) throws IOException
    {
        try
        {
            return RedisGateway.start(settings.config(driver).log(ProcessLog.of(spec)));
        }
        catch (final IllegalArgumentException ex)
        {
            throw new ConfigException(ex.getMessage());
        }
        catch (final IOException ex)
        {
            throw new IOException("cannot listen at " + Server.text(settings.address()) + ": " + ex.getMessage() +
                "; specify a different address with --listen", ex);
        }
    }

    private static void requireNoFailure(final RedisGateway gateway)
    {
        final Throwable failure = gateway.failure();
        if (null != failure)
        {
            throw new IllegalStateException("the gateway has stopped because of an internal error: " + failure, failure);
        }
    }
}
