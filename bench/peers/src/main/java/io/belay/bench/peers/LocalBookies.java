package io.belay.bench.peers;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.belay.bench.load.LoadException;
import org.apache.bookkeeper.bookie.SortedLedgerStorage;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.util.LocalBookKeeper;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

/**
 * Two bookies and their ZooKeeper server, running in this process with their files in one directory.
 */
final class LocalBookies implements AutoCloseable
{
    static final int COUNT = 2;
    static final int GROUP_WAIT_MS = 1;

    /** Sessions must survive the periods in which a comparison suspends this process. */
    static final int SESSION_TIMEOUT_MS = 3_600_000;

    /** A strong reference, because the log level is lost if the logger is garbage collected. */
    private static final Logger LOGGER = Logger.getLogger("org.apache");
    private static final String HOST = "127.0.0.1";
    private static final int CONNECTIONS_MAX = 1000;
    private static final float DISK_USAGE_MAX = 0.99f;

    private final String metadataServiceUri;
    private final ServerCnxnFactory zooKeeper;
    private final LocalBookKeeper bookies;

    private LocalBookies(
        final String metadataServiceUri, final ServerCnxnFactory zooKeeper, final LocalBookKeeper bookies)
    {
        this.metadataServiceUri = metadataServiceUri;
        this.zooKeeper = zooKeeper;
        this.bookies = bookies;
    }

    /** Must be called before any ZooKeeper class is loaded. */
    private static void setProperties()
    {
        System.setProperty("zookeeper.admin.enableServer", "false");
        LOGGER.setLevel(Level.SEVERE);
    }

    /**
     * Starts ZooKeeper and the bookies, with their files in the given empty directory.
     */
    static LocalBookies start(final Path directory) throws Exception
    {
        setProperties();
        final File data = directory(directory, "zookeeper").toFile();
        final ZooKeeperServer server = new ZooKeeperServer(data, data, ZooKeeperServer.DEFAULT_TICK_TIME);
        server.setMaxSessionTimeout(SESSION_TIMEOUT_MS);
        final ServerCnxnFactory zooKeeper = ServerCnxnFactory.createFactory(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), CONNECTIONS_MAX);
        zooKeeper.startup(server);
        final int port = zooKeeper.getLocalPort();
        final String uri = "zk+hierarchical://" + HOST + ":" + port + "/ledgers";
        final LocalBookKeeper bookies = new LocalBookKeeper(
            COUNT, configuration(directory, uri), directory(directory, "conf").toString(), true, "", HOST, port);
        final LocalBookies local = new LocalBookies(uri, zooKeeper, bookies);
        try
        {
            bookies.start();

            return local;
        }
        catch (final Exception ex)
        {
            local.close();
            throw ex;
        }
    }

    private static Path directory(final Path parent, final String name) throws IOException
    {
        return Files.createDirectory(parent.resolve(name));
    }

    /**
     * Returns a low-latency configuration: the journal is fsynced as soon as its queue is empty, without waiting for a batch to
     * fill.
     */
    private static ServerConfiguration configuration(final Path directory, final String metadataServiceUri)
        throws IOException
    {
        final ServerConfiguration configuration = new ServerConfiguration();
        configuration.setMetadataServiceUri(metadataServiceUri);
        configuration.setZkTimeout(SESSION_TIMEOUT_MS);
        configuration.setAllowLoopback(true);
        configuration.setListeningInterface("lo");
        configuration.setJournalDirName(directory(directory, "journal").toString());
        configuration.setLedgerDirNames(new String[]{directory(directory, "ledgers").toString()});
        configuration.setJournalSyncData(true);
        configuration.setJournalAdaptiveGroupWrites(true);
        configuration.setJournalMaxGroupWaitMSec(GROUP_WAIT_MS);
        configuration.setJournalFlushWhenQueueEmpty(true);
        configuration.setLedgerStorageClass(SortedLedgerStorage.class.getName());
        configuration.setDiskUsageThreshold(DISK_USAGE_MAX);
        configuration.setDiskUsageWarnThreshold(DISK_USAGE_MAX);

        return configuration;
    }

    String metadataServiceUri()
    {
        return metadataServiceUri;
    }

    @Override
    public void close()
    {
        try
        {
            bookies.close();
        }
        catch (final Exception ex)
        {
            throw new LoadException("the bookies did not shut down cleanly: " + ex, ex);
        }
        finally
        {
            zooKeeper.shutdown();
        }
    }
}
