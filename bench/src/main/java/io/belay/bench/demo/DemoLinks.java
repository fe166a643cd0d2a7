package io.belay.bench.demo;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.bench.book.Books;
import io.belay.bench.flow.OrderEvent;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunSecrets;
import io.belay.bench.process.Until;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.driver.SecretFile;
import io.belay.driver.seal.Keyring;
import io.belay.driver.seal.Secret;
import io.belay.fanout.BelayReader;
import io.belay.fanout.ReaderException;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.node.config.ClusterConfig;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * Demonstrates encrypted links. After trading has finished, two readers connect as if from other machines: one with a wrong
 * secret, and one with the correct secret, which is rotated while that reader reads. {@link DemoRoles} runs afterwards.
 */
final class DemoLinks
{
    private static final int BATCH = 256;
    private static final long POLL_INTERVAL_MS = 50;
    private static final long WAIT_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    private final DemoConfig config;
    private final DemoConsole screen;
    private final LocalCluster cluster;
    private final RunDirectories directories;
    private final String secret = SecretFile.newSecret();
    private final String nextSecret = SecretFile.newSecret();
    private final String clientsEndpoint = ClusterConfig.freeEndpoint();
    private final RunSecrets secrets;
    private final Books books;
    private final OrderEvent event = new OrderEvent();
    private long readCount;

    DemoLinks(final DemoConfig config, final DemoConsole screen, final LocalCluster cluster) throws IOException
    {
        this.config = config;
        this.screen = screen;
        this.cluster = cluster;
        directories = cluster.directories();
        secrets = new RunSecrets(directories, "secret", secret);
        books = new Books(config.markets());
    }

    /** Returns the node settings that enable encryption and let the owner accept remote clients. */
    List<String> nodeLines()
    {
        return Stream.concat(secrets.nodeLines().stream(), Stream.of("belay.node." + OWNER + ".clients=" + clientsEndpoint))
            .toList();
    }

    String describe()
    {
        return "encrypts with " + Secret.nameOf(secrets.keyring().sealingId());
    }

    /**
     * Runs the demonstration.
     *
     * @param stateHash the state hash of the trading process's order books.
     * @return whether all checks passed: the wrong secret was rejected, the correct one read every frame, and roles were
     *         enforced.
     */
    boolean demonstrate(final long stateHash) throws RunException, IOException, InterruptedException
    {
        final String server = ClusterConfig.freeEndpoint();
        cluster.processes().awaitReady(cluster.launchReadServer(server));
        final boolean isRejected = isWrongSecretRejected(server);
        final boolean isPassed = isCorrectSecretServed(server, stateHash) && isRejected &&
            new DemoRoles(screen, directories, secrets, clientsEndpoint).demonstrate(nextSecret, server);
        cluster.stop("serve");

        return isPassed;
    }

    private boolean isWrongSecretRejected(final String server) throws IOException
    {
        final long startNs = System.nanoTime();
        boolean isConnected = false;
        try (BelayDriver driver = clientDriver("stranger", directories, SecretFile.newSecret());
            BelayReader reader = connect(driver, server))
        {
            isConnected = reader.isOpen();
        }
        catch (final ReaderException ex)
        {
            if (ReaderException.Code.NO_NODE != ex.code())
            {
                throw ex;
            }
        }

        final long refused = status(OWNER).value(NodeField.LINK_FOREIGN);
        screen.result("auth", !isConnected && refused > 0, String.format(Locale.ROOT,
            "a reader with a wrong secret %s in %.0f s; %,d of its datagrams were rejected",
            isConnected ? "REACHED THE SERVER" : "received nothing", Math.floor((System.nanoTime() - startNs) / 1e9), refused));

        return !isConnected && refused > 0;
    }

    private boolean isCorrectSecretServed(final String server, final long stateHash) throws IOException, InterruptedException
    {
        final String[][] steps = {{secret, nextSecret}, {nextSecret, secret}, {nextSecret}};
        boolean isRotated = true;
        try (BelayDriver driver = launchDriver("reader", directories, secrets);
            BelayReader reader = connect(driver, server))
        {
            for (int step = 1; step <= steps.length; step++)
            {
                readTo(reader, (long)config.count() * step / (steps.length + 1));
                final Keyring keyring = secrets.write(steps[step - 1]);
                final boolean isUsed = Until.holds(POLL_INTERVAL_MS, TIMEOUT_NS, () -> uses(OWNER, keyring) &&
                    uses(STANDBY, keyring) && keyring.toString().equals(driver.link().keyring().toString()));
                screen.result(
                    "rotation", isUsed, String.format(Locale.ROOT, "after %,d frames each driver %s", readCount, keyring));
                isRotated &= isUsed;
            }

            readTo(reader, config.count());
        }

        final boolean isComplete = config.count() == readCount && stateHash == books.stateHash();
        screen.result("auth", isComplete, String.format(Locale.ROOT,
            "a reader with the correct secret read %,d frames during the rotation, and built %s", readCount,
            isComplete ? "the same order books" : "OTHER BOOKS than the trader"));

        return isComplete && isRotated;
    }

    /** Starts an embedded media driver for a client that has a single secret. */
    static BelayDriver clientDriver(final String name, final RunDirectories directories, final String secret) throws IOException
    {
        return launchDriver(name, directories, new RunSecrets(directories, name + ".secret", secret));
    }

    private static BelayDriver launchDriver(final String name, final RunDirectories directories, final RunSecrets driverSecrets)
    {
        final BelayDriver driver = BelayDriver.launch(DriverConfig.embedded()
            .withDirectory(directories.aeron(name).toString()).withLink(driverSecrets.config()));
        driver.link().reportTo((change) -> {}, (refusals) -> {});

        return driver;
    }

    private BelayReader connect(final BelayDriver driver, final String server)
    {
        return BelayReader.connect(new BelayReader.Context().aeronDirectoryName(driver.aeronDirectoryName()).from(server)
            .markets(config.markets().toArray(String[]::new)));
    }

    private void readTo(final BelayReader reader, final long count)
    {
        long lastNs = System.nanoTime();
        while (readCount < count && System.nanoTime() - lastNs < TIMEOUT_NS)
        {
            final int frames = reader.await(
                (frame) -> books.apply(frame.marketId(), event.wrap(frame.payload(), 0)),
                (int)Math.min(BATCH, count - readCount), WAIT_NS);
            readCount += frames;
            lastNs = frames > 0 ? System.nanoTime() : lastNs;
        }
    }

    private boolean uses(final String node, final Keyring keyring)
    {
        final NodeStatus status = status(node);

        return keyring.sealingId() == status.value(NodeField.LINK_SEALING_ID) &&
            keyring.secrets().size() == status.value(NodeField.LINK_SECRETS);
    }

    private NodeStatus status(final String node)
    {
        return NodeStatus.read(directories.node(node));
    }
}
