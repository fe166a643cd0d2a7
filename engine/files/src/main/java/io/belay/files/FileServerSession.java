package io.belay.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.TimeUnit;

import io.belay.files.peer.FileServer;
import io.belay.files.peer.PeerStore;
import io.belay.files.peer.PeerStreams;
import io.belay.files.peer.RequestedContent;
import io.belay.files.peer.ServedContent;
import io.belay.files.pull.AnnouncementLog;
import io.belay.files.pull.DirectoryFileStore;
import io.belay.files.store.DirectoryObjectStore;
import io.belay.files.store.RateLimiter;
import io.belay.sbe.files.PullKind;

import static java.lang.System.Logger.Level.WARNING;

/** Serves published files, the announcement log, and a cold tier that is stored in a directory to peers. */
final class FileServerSession implements SupervisedWorker.Session, FileServer.Source
{
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final FilesConfig config;
    private final String driverDirectory;
    private final DirectoryFileStore fileStore;
    private final RateLimiter rateLimiter;
    private final DirectoryObjectStore cold;

    FileServerSession(final FilesConfig config, final String driverDirectory, final RateLimiter rateLimiter)
    {
        this.config = config;
        this.driverDirectory = driverDirectory;
        this.rateLimiter = rateLimiter;
        fileStore = new DirectoryFileStore(config.directory(), RateLimiter.NONE);
        cold = null == config.coldTier() ? null : config.coldTier().directoryStore();
    }

    @Override
    public void run(final SupervisedWorker worker)
    {
        try (PeerStreams streams = new PeerStreams(driverDirectory, (error) -> worker.logger().log(WARNING, error.getMessage())))
        {
            final FileServer server =
                streams.listen(config.address(), config.mtuBytes(), this, rateLimiter, worker.logger());
            try
            {
                worker.onHealthy();
                while (!worker.isStopping())
                {
                    streams.idle(server.serve(System.nanoTime()), IDLE_NS);
                }
            }
            finally
            {
                server.shutdown();
            }
        }
    }

    /** The cold tier has the data of all markets. */
    @Override
    public String marketOf(final RequestedContent requestedContent)
    {
        return PullKind.FILE == requestedContent.kind() || PullKind.ANNOUNCEMENTS == requestedContent.kind() ?
            config.market() : null;
    }

    @Override
    public ServedContent open(final RequestedContent requestedContent) throws IOException
    {
        if (PullKind.FILE == requestedContent.kind())
        {
            return fileStore.open(requestedContent);
        }

        if (PullKind.ANNOUNCEMENTS == requestedContent.kind())
        {
            return ServedContent.of(FileChannel.open(AnnouncementLog.fileIn(config.directory())), 0, Long.MAX_VALUE);
        }

        if (null == cold)
        {
            throw new NoSuchFileException(requestedContent.name());
        }

        return PeerStore.serve(cold, requestedContent);
    }
}
