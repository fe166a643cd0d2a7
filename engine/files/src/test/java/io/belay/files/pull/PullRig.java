package io.belay.files.pull;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.belay.files.peer.FakePeer;
import io.belay.files.peer.Noise;
import io.belay.files.peer.Peer;
import io.belay.journal.tools.WalEntries;

/** The puller of node "self", its peers alpha, beta and gamma, and their clock. */
final class PullRig
{
    final FakePeer alpha = new FakePeer("alpha");
    final FakePeer beta = new FakePeer("beta");
    final FakePeer gamma = new FakePeer("gamma");
    final List<Peer> peers = new ArrayList<>(List.of(alpha.peer, beta.peer, gamma.peer));
    final List<String> errorLog = new ArrayList<>();
    final FileDownloader downloader;
    /** It overflows within each test, as that of a machine may. */
    private long nowNs = Long.MAX_VALUE - TimeUnit.MILLISECONDS.toNanos(200);
    private long askerCount;

    PullRig(final LocalFileStore fileStore)
    {
        this(fileStore, DownloadConfig.DEFAULT, null);
    }

    PullRig(final LocalFileStore fileStore, final DownloadConfig config, final FileDownloader.Fallback fallback)
    {
        downloader = new FileDownloader(
            new Manifest(), fileStore, "self", new FileDownloader.Sources(config, () -> peers, fallback), () -> ++askerCount,
            errorLog::add);
    }

    static Announcement file(final String name, final byte[] bytes, final String origin)
    {
        return new Announcement(name, bytes.length, Noise.digest(bytes), origin, false, WalEntries.START_MS);
    }

    /** There was nothing to catch up with. */
    PullRig following()
    {
        downloader.startScan();
        settle();

        return this;
    }

    /** Announces a file that alpha has added, and that some peers hold. */
    Announcement announce(final String name, final byte[] bytes, final FakePeer... holders)
    {
        final Announcement file = file(name, bytes, "alpha");
        Stream.of(holders).forEach((holder) -> holder.files.put(name, bytes));
        downloader.onAnnouncement(file);

        return file;
    }

    /** One duty cycle of each. */
    int step()
    {
        return downloader.doWork(nowNs) + alpha.serve(nowNs) + beta.serve(nowNs) + gamma.serve(nowNs);
    }

    /** Answers how many milliseconds that took; they pass only while nothing happens. */
    long until(final BooleanSupplier condition)
    {
        final long startNs = nowNs;
        for (int steps = 0; !condition.getAsBoolean(); steps++)
        {
            assertTrue(steps < 1_000_000, "it never comes to that");
            nowNs += 0 == step() ? TimeUnit.MILLISECONDS.toNanos(100) : 0;
        }

        return TimeUnit.NANOSECONDS.toMillis(nowNs - startNs);
    }

    long settle()
    {
        return until(downloader::isIdle);
    }

    long untilNextWalk()
    {
        final long count = downloader.scanCount();

        return until(() -> downloader.scanCount() > count);
    }

    /** Those that are not 0, but for a walk's own. */
    String counts()
    {
        return Stream.of(DownloadCounter.values())
            .filter((each) -> 0 != downloader.count(each) && !each.name().startsWith("CATCHUP"))
            .map((each) -> each + "=" + downloader.count(each)).toList().toString();
    }

    /** How often alpha, beta and gamma were asked. */
    List<Integer> asked()
    {
        return List.of(alpha.opened.size(), beta.opened.size(), gamma.opened.size());
    }
}
