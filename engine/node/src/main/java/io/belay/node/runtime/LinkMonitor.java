package io.belay.node.runtime;

import java.io.PrintStream;
import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

import io.belay.coordination.cluster.GroupMembers;
import io.belay.driver.DriverRefusedException;
import io.belay.driver.LinkConfig;
import io.belay.driver.LinkCounters;
import io.belay.driver.RefusalMonitor;
import io.belay.driver.SecretFile;
import io.belay.driver.seal.Datagram;
import io.belay.driver.seal.Refusal;
import io.belay.driver.seal.Secret;
import io.belay.node.NodeConfig;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeFailure;
import io.belay.node.NodeRefusedException;
import io.belay.node.config.Endpoint;
import io.belay.node.status.LinkStatus;
import io.belay.replication.log.ClearableErrorHandler;
import io.belay.support.internal.log.Loggers;

import static java.lang.System.Logger.Level.WARNING;

/**
 * Monitors the encryption of a node's links. Checks the media driver's state against the node's configuration, publishes that
 * state in the node's counters, and reports persistent rejections of datagrams. Confined to the owner agent's thread.
 */
public final class LinkMonitor implements RefusalMonitor.Listener
{
    private final LinkConfig config;
    private final String driver;
    private final LinkCounters counters;
    private final ClearableErrorHandler errors;
    private final RefusalMonitor refusals;
    private final LinkStatus.Network network;
    private boolean isMissingEncryptionReported;

    /**
     * Checks the driver's encryption against the configuration.
     *
     * @throws NodeRefusedException if encryption is required but the driver does not encrypt, or if the MTU leaves no space for
     *         the encryption overhead.
     */
    public LinkMonitor(final NodeConfig node, final String directory, final LinkCounters counters,
        final ClearableErrorHandler errors)
    {
        config = node.link();
        driver = "the media driver in " + directory;
        this.counters = counters;
        this.errors = errors;
        refusals = new RefusalMonitor(counters.hasSecretFile(), counters::refused, this);
        network = networkOf(node);
        if (isEncryptionMissing())
        {
            throw new NodeRefusedException(NodeFailure.Kind.NOT_USABLE, encryptionMissingMessage(), null);
        }

        if (counters.hasSecretFile() && node.walMtuBytes() > Datagram.MTU_MAX)
        {
            throw new NodeRefusedException(NodeFailure.Kind.NOT_USABLE, "belay.wal.mtu=" + node.walMtuBytes() +
                " leaves no space for the encryption overhead of " + driver + ": set it to at most " + Datagram.MTU_MAX, null);
        }
    }

    static LinkStatus.Network networkOf(final NodeConfig node)
    {
        return LinkConfig.Mode.NETWORK == node.link().mode() ? LinkStatus.Network.TRUSTED :
            hosts(node).allMatch(Endpoint::isLoopback) ? LinkStatus.Network.LOOPBACK : LinkStatus.Network.OPEN;
    }

    static String unencryptedLinksWarning(final boolean hasSecretFile)
    {
        return "links to other machines are not encrypted: anyone who can reach the ports can read and write all data. " +
            (hasSecretFile ? "Remove 'plain' from the secret file once all drivers encrypt" : "Set " + LinkConfig.FILE_KEY +
            " (see 'belay link'), or " + LinkConfig.MODE_KEY + "=network if the network is trusted");
    }

    /** Returns the configured hosts without resolving them, so that startup does not wait for the name service here. */
    private static Stream<String> hosts(final NodeConfig node)
    {
        return Stream.concat(
            node.nodes().values().stream().flatMap((each) -> Stream.of(each.forPeers(), each.forClients()))
                .filter((endpoint) -> !endpoint.value().isEmpty()).map(Endpoint::host),
            Stream.ofNullable(node.group()).flatMap((group) -> group.all().stream()).map(GroupMembers.Member::host));
    }

    private boolean isEncryptionMissing()
    {
        return LinkConfig.Mode.SEALED == config.mode() && Secret.PLAIN == counters.get(LinkCounters.Kind.SEALING_ID);
    }

    private String encryptionMissingMessage()
    {
        return LinkConfig.MODE_KEY + "=sealed, but " + driver + " does not encrypt: " + (counters.hasSecretFile() ?
            "put a secret on the first line of its secret file" : "start it with " + LinkConfig.FILE_KEY);
    }

    /** Logs the startup warnings about encryption. */
    public void warn(final System.Logger log)
    {
        if (null != config.secretFile() && !counters.hasSecretFile())
        {
            log.log(WARNING, "WARNING " + LinkConfig.FILE_KEY + " is set, but " + driver + " was started without it, and " +
                "does not encrypt: restart the driver with this configuration");
        }
        else if (LinkConfig.Mode.SEALED == config.mode() && 0 != counters.get(LinkCounters.Kind.TAKES_PLAIN))
        {
            log.log(WARNING, "WARNING " + SecretFile.PLAINTEXT_ACCEPTED_WARNING);
        }
        else if (LinkStatus.Network.OPEN == network && 0 != counters.get(LinkCounters.Kind.TAKES_PLAIN))
        {
            log.log(WARNING, "WARNING " + unencryptedLinksWarning(counters.hasSecretFile()));
        }

        secretFileWarnings().stream().filter((warning) -> !SecretFile.PLAINTEXT_ACCEPTED_WARNING.equals(warning))
            .forEach((warning) -> log.log(WARNING, "WARNING " + warning));
    }

    /** The signature of release 0.3.0, which logs on the calling thread. */
    public void warn(final PrintStream err)
    {
        warn(Loggers.printingTo(err));
    }

    private List<String> secretFileWarnings()
    {
        try
        {
            return null == config.secretFile() ? List.of() : new SecretFile(config).warnings();
        }
        catch (final DriverRefusedException ex)
        {
            return List.of(); // A node need not be able to read the file. The driver reports problems with it in any case.
        }
    }

    /**
     * Publishes the link counters. Call this only while connected to the driver, because its counters are unmapped afterwards.
     */
    void publish(final ObjLongConsumer<NodeField> gauges, final boolean isSecondOver)
    {
        gauges.accept(NodeField.LINK_NETWORK, network.code);
        gauges.accept(NodeField.LINK_SEALING_ID, counters.get(LinkCounters.Kind.SEALING_ID));
        gauges.accept(NodeField.LINK_SECRETS, counters.get(LinkCounters.Kind.SECRETS));
        gauges.accept(NodeField.LINK_TAKES_PLAIN, counters.get(LinkCounters.Kind.TAKES_PLAIN));
        gauges.accept(NodeField.LINK_FILE_REFUSED, counters.get(LinkCounters.Kind.FILE_REFUSED));
        gauges.accept(NodeField.LINK_SEALED, counters.get(LinkCounters.Kind.SEALED));
        gauges.accept(NodeField.LINK_PLAIN, counters.refused(Refusal.PLAIN));
        gauges.accept(NodeField.LINK_FOREIGN, counters.refused(Refusal.FOREIGN));
        gauges.accept(NodeField.LINK_REPEATED, counters.refused(Refusal.REPEATED));
        gauges.accept(NodeField.LINK_STALE, counters.refused(Refusal.STALE));
        gauges.accept(NodeField.LINK_FORBIDDEN, counters.refused(Refusal.FORBIDDEN));
        gauges.accept(NodeField.LINK_FAILED_AUTHENTICATIONS, counters.get(LinkCounters.Kind.FAILED_AUTHENTICATIONS));
        gauges.accept(NodeField.LINK_REKEYS, counters.get(LinkCounters.Kind.REKEYS));
        gauges.accept(NodeField.LINK_NAKS, counters.naks());
        gauges.accept(NodeField.LINK_RETRANSMITS, counters.retransmits());
        gauges.accept(NodeField.LINK_OFFLOADED, counters.get(LinkCounters.Kind.OFFLOADED));
        gauges.accept(NodeField.LINK_OFFLOAD_FALLBACKS, counters.get(LinkCounters.Kind.OFFLOAD_FALLBACKS));
        if (isSecondOver)
        {
            refusals.poll();
            checkEncryption();
        }
    }

    private void checkEncryption()
    {
        if (isMissingEncryptionReported != isEncryptionMissing())
        {
            isMissingEncryptionReported = !isMissingEncryptionReported;
            if (isMissingEncryptionReported)
            {
                onProblem(encryptionMissingMessage());
            }
            else
            {
                onResolved(encryptionMissingMessage(), driver + " is encrypting again");
            }
        }
    }

    @Override
    public void onProblem(final String trouble)
    {
        errors.onError(new IllegalStateException(trouble));
    }

    @Override
    public void onResolved(final String trouble, final String text)
    {
        errors.onCleared(new IllegalStateException(trouble), text);
    }
}
