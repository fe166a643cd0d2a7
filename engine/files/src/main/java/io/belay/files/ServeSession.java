package io.belay.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.TimeUnit;

import io.belay.files.peer.FileServer;
import io.belay.files.peer.PeerStore;
import io.belay.files.peer.PeerStreams;
import io.belay.files.peer.Served;
import io.belay.files.peer.Wanted;
import io.belay.files.pull.AnnouncementLog;
import io.belay.files.pull.FolderShelf;
import io.belay.files.store.FolderStore;
import io.belay.files.store.Pace;
import io.belay.sbe.files.PullKind;

/** Serves published files, the announcement log, and a cold tier that is stored in a directory to peers. */
final class ServeSession implements Duty.Session
{
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final FilesConfig config;
    private final String driverDirectory;
    private final FolderShelf shelf;
    private final Pace pace;
    private final FolderStore cold;

    ServeSession(final FilesConfig config, final String driverDirectory, final Pace pace)
    {
        this.config = config;
        this.driverDirectory = driverDirectory;
        this.pace = pace;
        shelf = new FolderShelf(config.folder(), Pace.NONE);
        cold = null == config.coldTier() ? null : config.coldTier().folder();
    }

    @Override
    public void run(final Duty duty)
    {
        try (PeerStreams streams = new PeerStreams(driverDirectory, (error) -> duty.say(error.getMessage())))
        {
            final FileServer server = streams.listen(config.address(), config.mtuBytes(), this::open, pace, duty::say);
            try
            {
                duty.onWell();
                while (!duty.isToEnd())
                {
                    streams.idle(server.serve(System.nanoTime()), IDLE_NS);
                }
            }
            finally
            {
                server.end();
            }
        }
    }

    private Served open(final Wanted wanted) throws IOException
    {
        if (PullKind.FILE == wanted.kind())
        {
            return shelf.open(wanted);
        }

        if (PullKind.ANNOUNCEMENTS == wanted.kind())
        {
            return Served.of(FileChannel.open(AnnouncementLog.fileIn(config.folder())), 0, Long.MAX_VALUE);
        }

        if (null == cold)
        {
            throw new NoSuchFileException(wanted.name());
        }

        return PeerStore.serve(cold, wanted);
    }
}
