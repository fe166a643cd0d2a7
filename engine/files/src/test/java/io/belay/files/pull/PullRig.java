package io.belay.files.pull;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.belay.files.peer.FakePeer;
import io.belay.files.peer.Peer;
import io.belay.files.peer.TestBytes;
import io.belay.journal.tools.WalEntries;
import io.belay.support.internal.log.Loggers;

/** The downloader of node "self", its peers alpha, beta and gamma, and a simulated clock. */
final class PullRig
{
    final FakePeer alpha = new FakePeer("alpha");
    final FakePeer beta = new FakePeer("beta");
    final FakePeer gamma = new FakePeer("gamma");
    final List<Peer> peers = new ArrayList<>(List.of(alpha.peer, beta.peer, gamma.peer));
    final List<String> errorLog = new ArrayList<>();
    final FileDownloader downloader;
    /** Starts just before overflow, because a monotonic clock may have any origin. */
    private long nowNs = Long.MAX_VALUE - TimeUnit.MILLISECONDS.toNanos(200);
    private long lastRequesterId;

    PullRig(final LocalFileStore fileStore)
    {
        this(fileStore, DownloadConfig.DEFAULT, null);
    }

    PullRig(final LocalFileStore fileStore, final DownloadConfig config, final FileDownloader.Fallback fallback)
    {
        downloader = new FileDownloader(
            new Manifest(), fileStore, "self", new FileDownloader.Sources(config, () -> peers, fallback), () -> ++lastRequesterId,
            Loggers.to(errorLog::add));
    }

    static Announcement file(final String name, final byte[] bytes, final String origin)
    {
        return new Announcement(name, bytes.length, TestBytes.digest(bytes), origin, false, WalEntries.START_MS);
    }

    /** Completes the initial scan, so that the downloader only has to follow new announcements. */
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

    /** Runs one duty cycle of the downloader and of each peer. */
    int step()
    {
        return downloader.doWork(nowNs) + alpha.serve(nowNs) + beta.serve(nowNs) + gamma.serve(nowNs);
    }

    /** Runs until the condition holds, and returns the elapsed milliseconds. The clock advances only when there is no work. */
    long until(final BooleanSupplier condition)
    {
        final long startNs = nowNs;
        for (int steps = 0; !condition.getAsBoolean(); steps++)
        {
            assertTrue(steps < 1_000_000, "the condition never became true");
            nowNs += 0 == step() ? TimeUnit.MILLISECONDS.toNanos(100) : 0;
        }

        return TimeUnit.NANOSECONDS.toMillis(nowNs - startNs);
    }

    long settle()
    {
        return until(downloader::isIdle);
    }

    long untilNextScan()
    {
        final long count = downloader.scanCount();

        return until(() -> downloader.scanCount() > count);
    }

    /** Lists the non-zero counters, except the CATCHUP counters. */
    String counts()
    {
        return Stream.of(DownloadCounter.values())
            .filter((each) -> 0 != downloader.count(each) && !each.name().startsWith("CATCHUP"))
            .map((each) -> each + "=" + downloader.count(each)).toList().toString();
    }

    /** Returns how many files alpha, beta and gamma have each tried to open. */
    List<Integer> requestCounts()
    {
        return List.of(alpha.opened.size(), beta.opened.size(), gamma.opened.size());
    }
}
