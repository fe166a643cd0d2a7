package io.belay.cli.machine;

import io.belay.cli.common.PortState;
import io.belay.driver.BelayDriver;
import io.belay.driver.LinkConfig;
import io.belay.driver.SecretFile;
import io.belay.node.ConfigException;
import io.belay.node.Settings;
import io.belay.node.config.Endpoint;
import io.belay.node.config.LinkSettings;
import io.belay.node.internal.MachineService;
import io.belay.node.status.NodeMarkFile;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Finds the reasons why a machine cannot start, before any process is started or any data is touched. */
final class StartChecks
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private StartChecks()
    {
    }

    /** Requires that the services' ports and the media driver's directory are free. */
    static void requireFree(final List<PlannedService> services, final String driverDirectory) throws IOException
    {
        if (services.stream().anyMatch((service) -> MachineService.DRIVER == service.kind()) &&
            BelayDriver.isAliveIn(driverDirectory))
        {
            throw new IOException("a media driver is already running in " + driverDirectory +
                ": stop it and the services that use it, or set another aeron.dir");
        }

        for (final PlannedService service : services)
        {
            for (final Endpoint address : service.addresses())
            {
                requireFree(service, address);
            }
        }
    }

    private static void requireFree(final PlannedService service, final Endpoint endpoint) throws IOException
    {
        final InetSocketAddress address = new InetSocketAddress(endpoint.host(), endpoint.port());
        if (address.isUnresolved())
        {
            return; // The name may only be late, which the service decides.
        }

        final PortState state = service.usesTcp() ?
            PortState.ofTcp(address.getAddress(), endpoint.port()) : PortState.ofUdp(address.getAddress(), endpoint.port());
        if (PortState.NOT_LOCAL == state)
        {
            throw new IOException(endpoint.host() + " (" + endpoint.key() + ") is not an address of this host: run " +
                service.machine() + " on its own machine, or correct the name or the address");
        }

        if (PortState.IN_USE == state)
        {
            throw new IOException((service.usesTcp() ? "TCP" : "UDP") + " port " + endpoint.value() + " of the service " +
                service.name() + " is in use, or this user may not bind it: stop the program that 'ss -lntup' shows there, or " +
                "change " + endpoint.key());
        }
    }

    /** Like {@link #requireFree}, but allows the services of a killed supervisor the time that they need to stop. */
    static void awaitFree(final List<PlannedService> services, final String driverDirectory, final Consumer<String> log)
        throws IOException
    {
        final long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SupervisorWatch.EXIT_TIMEOUT_MS);
        for (boolean isFirst = true;; isFirst = false)
        {
            try
            {
                requireFree(services, driverDirectory);
                return;
            }
            catch (final IOException ex)
            {
                if (System.nanoTime() - deadlineNs > 0)
                {
                    throw ex;
                }

                if (isFirst)
                {
                    log.accept("the previous supervisor was killed; waiting for its services to stop");
                }
                LockSupport.parkNanos(RETRY_NS);
            }
        }
    }

    static boolean isLocal(final String host)
    {
        final InetSocketAddress address = new InetSocketAddress(host, 0);

        return !address.isUnresolved() && PortState.isLocal(address.getAddress());
    }

    /** Requires that a directory is writable, or can be created. */
    static void requireWritable(final Path directory, final String remedy) throws IOException
    {
        Path existing = directory;
        while (!Files.exists(existing))
        {
            existing = existing.getParent();
        }

        if (!Files.isDirectory(existing) || !Files.isWritable(existing))
        {
            throw new IOException("cannot keep data in " + directory + ", because " + existing +
                (Files.isDirectory(existing) ? " is not writable for this user" : " is a file") + ": " + remedy);
        }
    }

    /** Requires that no other node has last run in a machine's data directory. */
    static void requireOwnData(final ServicePlan plan, final Consumer<String> log) throws IOException
    {
        final Path file = plan.directory().resolve(NodeMarkFile.FILE_NAME);
        final String unknown = "cannot check which node has used " + plan.directory() + ": ";
        if (Files.notExists(file))
        {
            return;
        }

        if (!Files.isRegularFile(file) || !Files.isReadable(file))
        {
            throw new IOException(unknown + "this user cannot read " + file + ". Make it readable, or if the data is that of " +
                plan.name() + ", add --adopt-data");
        }

        try (NodeMarkFile mark = NodeMarkFile.open(plan.directory()))
        {
            if (!plan.name().equals(mark.nodeName()))
            {
                throw new IOException(plan.directory() + " has the data of node " + mark.nodeName() + ", not of " + plan.name() +
                    ": correct --name or --dir. If you have renamed the node or moved its data on purpose, add --adopt-data");
            }
        }
        catch (final ConfigException ex)
        {
            // The file is not fsynced, so a power cut can leave it incomplete. That must not prevent an unattended restart.
            log.accept("WARNING " + unknown + ex.getMessage());
        }
    }

    /** @throws DriverRefusedException if encryption is configured, and the secret file is missing or invalid. */
    static void requireSecret(final Settings settings)
    {
        final LinkConfig link = LinkSettings.from(settings);
        link.requireFileWhereSealed();
        if (null != link.secretFile())
        {
            new SecretFile(link).read();
        }
    }
}
