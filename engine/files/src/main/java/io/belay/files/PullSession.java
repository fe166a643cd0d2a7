package io.belay.files;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ReaderException;
import io.belay.files.peer.Peer;
import io.belay.files.peer.PeerStreams;
import io.belay.files.pull.AnnouncedBackup;
import io.belay.files.pull.ColdSource;
import io.belay.files.pull.FolderShelf;
import io.belay.files.pull.PullCount;
import io.belay.files.pull.Puller;
import io.belay.files.store.Pace;

/**
 * Reads the files market, drives the {@link Puller} that downloads the published files, and writes its progress to the state
 * file.
 */
final class PullSession implements Duty.Session
{
    private static final int BATCH = 4_096;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long SHOW_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long PEERS_HEARD_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long QUIET_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long ADOPT_NS_MAX = TimeUnit.MINUTES.toNanos(5);
    private static final long SWEEP_NS = TimeUnit.HOURS.toNanos(1);

    private final FilesConfig config;
    private final NodeHere node;
    private final String driverDirectory;
    private final AnnouncedBackup backup;
    private final FilesFolder folder;
    private final FolderShelf shelf;
    private boolean isRetired;
    private KnownAnnouncements known;
    private Puller puller;
    /** The txid up to which announcements must be read before the next scan; negative if no scan is pending. */
    private long goalTxid;
    private long goalPosition;
    private long asked;
    private long answered;
    private long heardNs;
    private long sweptNs = System.nanoTime();
    private Map<String, Long> shown = Map.of();
    /** The txid as of which the backup was last given the list of files; negative if it has no list. */
    private long publishedTxid = -1;

    /**
     * Creates the session.
     *
     * @param node   the local node, or null on a machine without one.
     * @param backup receives the list of published files.
     */
    PullSession(
        final FilesConfig config,
        final NodeHere node,
        final String driverDirectory,
        final Pace pace,
        final AnnouncedBackup backup)
    {
        this.config = config;
        this.node = node;
        this.backup = backup;
        this.driverDirectory = driverDirectory;
        folder = new FilesFolder(config.folder());
        shelf = new FolderShelf(config.folder(), pace);
    }

    @Override
    public void run(final Duty duty) throws IOException
    {
        try (KnownAnnouncements announcements = new KnownAnnouncements(config.folder()))
        {
            known = announcements;
            try
            {
                pull(duty);
            }
            catch (final ReaderException ex)
            {
                if (ReaderException.Code.ANOTHER_HISTORY == ex.code())
                {
                    duty.say("market '" + config.market() + "' has diverged from the history read so far, and will be read " +
                        "again from the beginning. Existing files are kept");
                    known.clear();
                }
                else if (ReaderException.Code.RETIRED == ex.code() && !isRetired)
                {
                    isRetired = true;
                }
                else
                {
                    throw ex;
                }
            }
        }
        finally
        {
            if (!duty.isToEnd())
            {
                publish(-1);
            }
        }
    }

    private BelayReader.Context reader()
    {
        return config.reader(driverDirectory).markets(config.market());
    }

    private void pull(final Duty duty) throws IOException
    {
        aimAt(folder.asked());
        register(duty);
        final BelayReader.Context context = reader().name(config.name().isEmpty() ? "" : "announced-" + config.name())
            .positions(Map.of(config.market(), isRetired ? ReadPosition.BEGINNING : known.position()));
        try (BelayReader reader = BelayReader.connect(context);
            PeerStreams streams = new PeerStreams(driverDirectory, (error) -> duty.say(error.getMessage()));
            Peers peers = new Peers(config, streams, duty::say);
            ColdSource cold = null == config.pullFrom() ? null : new ColdSource(config.pullFrom()::open, shelf);
            Puller made = new Puller(known.manifest, shelf, config.name(), new Puller.Sources(config.pull(), peers, cold),
                new SecureRandom()::nextLong, duty::say))
        {
            puller = made;
            if (!adoptSnapshot())
            {
                follow(reader, streams, peers, duty);
            }
        }
    }

    private void register(final Duty duty)
    {
        try
        {
            if (null != node)
            {
                folder.register(node.directory());
            }
        }
        catch (final IOException ex)
        {
            duty.say("cannot register the files directory with the node, so 'belay metrics' will not report downloads: " + ex);
        }
    }

    /** Schedules a scan, which starts once everything that is committed at this moment has been read. */
    private void aimAt(final long request)
    {
        try (BelayReader look = BelayReader.connect(reader().liveOnly(true)))
        {
            final ReadPosition goal = look.positions().get(config.market());
            goalTxid = goal.txid();
            goalPosition = goal.position();
        }

        asked = request;
        heardNs = System.nanoTime();
    }

    private void follow(final BelayReader reader, final PeerStreams streams, final Peers peers, final Duty duty)
        throws IOException
    {
        long showNs = System.nanoTime();
        heardNs = showNs;
        long adoptPauseNs = PEERS_HEARD_NS;
        long adoptNs = showNs + adoptPauseNs;
        while (!duty.isToEnd())
        {
            final long nowNs = System.nanoTime();
            peers.doWork(nowNs);
            final int read = goalTxid >= 0 && !puller.isCaughtUp() ?
                reader.await(this::onFrame, BATCH, POLL_NS) : reader.poll(this::onFrame, BATCH);
            final boolean hasAskedPeers = adoptPauseNs > PEERS_HEARD_NS;
            if (goalTxid >= 0 && hasReadToGoal(nowNs) && (0 == known.missingCount() || hasAskedPeers))
            {
                goalTxid = -1;
                puller.walk();
            }

            if (nowNs - adoptNs >= 0 && (known.missingCount() > 0 || (goalTxid >= 0 && nowNs - heardNs >= PEERS_HEARD_NS)))
            {
                if (adopt(streams, peers, duty))
                {
                    return;
                }

                adoptPauseNs = Math.min(2 * adoptPauseNs, ADOPT_NS_MAX);
                adoptNs = System.nanoTime() + adoptPauseNs;
            }

            if (nowNs - showNs >= 0)
            {
                showNs = nowNs + SHOW_NS;
                lookAround(nowNs);
                duty.onWell();
            }

            streams.idle(read + puller.doWork(System.nanoTime()), POLL_NS);
        }
    }

    /**
     * Returns whether the reader has caught up for the pending scan. On the owner, the committed txid is only a lower bound. The
     * committed position is exact, but may belong to a control entry, which this reader does not receive. In that case the reader
     * has caught up when no more frames arrive.
     */
    private boolean hasReadToGoal(final long nowNs)
    {
        return known.position().txid() >= goalTxid &&
            (known.position().position() >= goalPosition || nowNs - heardNs >= QUIET_NS);
    }

    private void onFrame(final CommittedFrame frame)
    {
        heardNs = System.nanoTime();
        isRetired &= frame.txid() <= known.position().txid();
        known.add(frame.entry(), puller);
    }

    private boolean adoptSnapshot() throws IOException
    {
        final boolean isAdopted = null != node && known.adoptSnapshot(node.directory(), config.market(), puller);
        isRetired &= !isAdopted;

        return isAdopted;
    }

    private boolean adopt(final PeerStreams streams, final Peers peers, final Duty duty) throws IOException
    {
        if (adoptSnapshot())
        {
            return true;
        }

        for (final Peer peer : peers.get())
        {
            if (peer.isThere() && known.adopt(peer, streams, puller))
            {
                isRetired = false;

                return true;
            }
        }

        if (known.missingCount() > 0)
        {
            duty.say(known.missingCount() + " file announcements were deleted by retention before this machine read them, and " +
                "no reachable peer has them. Their files are not downloaded until a peer has the announcements, or the files " +
                "are added again");
        }

        return false;
    }

    private void publish(final long txid)
    {
        if (txid != publishedTxid)
        {
            publishedTxid = txid;
            backup.onFiles(txid < 0 ? null : List.copyOf(known.manifest.all()), txid >= 0 && 0 == known.missingCount());
        }
    }

    private void lookAround(final long nowNs) throws IOException
    {
        publish(puller.isCaughtUp() ? known.position().txid() : -1);
        final boolean isSettled = goalTxid < 0 && puller.isSettled();
        answered = isSettled ? asked : answered;
        final Map<String, Long> state = new LinkedHashMap<>();
        state.put(FilesFolder.ANSWERED, answered);
        state.put(FilesFolder.CAUGHT_UP, puller.isCaughtUp() ? 1L : 0);
        state.put(FilesFolder.COMPLETE, isSettled && puller.isComplete() && 0 == known.missingCount() ? 1L : 0);
        state.put(FilesFolder.QUEUE_DEPTH, (long)puller.queueLength());
        Stream.of(PullCount.values()).forEach((count) -> state.put(count.key(), puller.count(count)));
        if (!state.equals(shown))
        {
            folder.show(state);
            shown = state;
        }

        if (isSettled && nowNs - sweptNs >= SWEEP_NS)
        {
            sweptNs = nowNs;
            shelf.sweep(known.manifest.all().stream().filter((file) -> !shelf.has(file)));
        }

        final long request = folder.asked();
        if (request != asked)
        {
            aimAt(request);
        }
    }
}
