package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.fixture.StoreCalls;
import io.belay.kv.BelayStore;
import io.belay.kv.Range;
import io.belay.kv.Reads;
import io.belay.transport.Await;

/** The site in a {@link Release}'s {@code services.zip.xz}: two nodes with a store, a cold tier and announced files. */
final class ReleaseServices
{
    static final String ARCHIVE = "services.zip.xz";
    static final String COLD = "cold";
    /** The announced files and their contents. */
    static final Map<String, String> FILES =
        Map.of("rates/eur rates.csv", "1.08", "rates/empty", "", "rates/2026/ticks", "1.0825\n".repeat(300_000));
    static final String REMOVED_FILE = "rates/withdrawn";
    static final long SNAPSHOT_TXID = 20;
    private static final Pattern EXPIRY = Pattern.compile("/([1-9]\\d*)(?= |$)");

    private ReleaseServices()
    {
    }

    /** Configures the site; only its media driver is started. */
    static Cluster site(final Path directory)
    {
        final Cluster cluster = Cluster.withDriver(directory).withFiles().withStore(STORE)
            .with("belay.markets", String.join(",", BTC, STORE, "files"))
            .with("belay.kv.limits.history", "8784h")
            .with("belay.kv.limits.snapshot.interval", "8784h")
            .with("belay.files.market", "files")
            .with("belay.files.cold", directory.resolve(COLD).toString())
            .with("belay.files.cold.snapshots", "0");

        return cluster;
    }

    /** Returns every key with its value, version and expiry, on one line. */
    static String content(final Reads view)
    {
        return view.scan(Range.all()).stream()
            .map((item) -> item.keyText() + "=" + item.text() + "@" + item.timestamp() + "/" + item.expiry())
            .collect(Collectors.joining(" "));
    }

    /** Compares two results of {@link #content} in format 4, where a TTL is a minimum and a restart can postpone an expiry. */
    static void assertSameContent(final String recorded, final String actual)
    {
        assertEquals(EXPIRY.matcher(recorded).replaceAll("/expires"), EXPIRY.matcher(actual).replaceAll("/expires"));
        final Matcher before = EXPIRY.matcher(recorded);
        final Matcher after = EXPIRY.matcher(actual);
        while (before.find() && after.find())
        {
            assertTrue(Long.parseLong(after.group(1)) >= Long.parseLong(before.group(1)), recorded + " became " + actual);
        }
    }

    /** Waits until the cold tier has a market up to a txid. */
    static void awaitUploaded(final Path directory, final String market, final long txid)
    {
        final Supplier<CommandRun> plan = () ->
            belay("rebuild", directory.resolve("none"), "--from", directory.resolve(COLD), "--market", market, "--dry-run");
        Await.until("the upload of " + market, () -> plan.get().out().contains("storedTxid=" + txid + " "), plan::get);
    }

    /** Fills the directory, and writes what later versions must find in it. */
    static void record(final Release release, final Path directory) throws IOException
    {
        Files.createDirectories(directory.resolve(COLD));
        try (Cluster cluster = site(directory))
        {
            cluster.startNodes();
            Files.write(release.file("store.txt"), fillStore(cluster));
            final List<Child> processes = List.of(cluster.files().startInChild(ALPHA), cluster.files().startInChild(BETA));
            announceFiles(cluster, directory.resolveSibling("announced"));
            cluster.market(BTC).snapshot(ALPHA, cluster.market(BTC).append(ALPHA, (int)SNAPSHOT_TXID, Release.LARGE_BYTES));
            cluster.market(BTC).append(ALPHA, 10, 100);
            for (final String market : List.of(BTC, STORE, "files"))
            {
                awaitUploaded(directory, market, JournalContent.of(directory.resolve(ALPHA)).frames(market).size());
            }

            processes.forEach(Child::terminate);
        }

        Files.write(release.file("frames-cold.txt"), Release.frames(directory.resolve(ALPHA)));
    }

    /** Returns a line for each write: its timestamp and the store's content. The last writes are in no snapshot. */
    private static List<String> fillStore(final Cluster cluster)
    {
        final List<String> history = new ArrayList<>();
        for (final String interval : List.of("1s", "8784h"))
        {
            cluster.with("belay.kv.limits.snapshot.interval", interval);
            List.of(ALPHA, BETA).forEach(cluster.stores()::serve);
            final BelayStore store = cluster.stores().connect(STORE);
            List.of(
                store.put("limit/anna", "10" + history.size()),
                store.put(StoreCalls.bytes("session/" + history.size()), StoreCalls.bytes("open"), Duration.ofDays(1)),
                store.transaction((t) ->
                {
                    t.put("limit/ben", t.get("limit/anna").text());
                    t.delete("limit/anna");
                })).forEach((timestamp) -> history.add(timestamp + " " + content(store.at(timestamp))));
            final long txid = StoreCalls.awaitEqual(store).txid();
            if ("1s".equals(interval))
            {
                Await.until("a snapshot at both nodes", () -> store.status().values().stream()
                    .allMatch((replica) -> null != replica && replica.snapshotTxid() >= txid), store::status);
            }

            cluster.stores().closeClients();
            List.of(ALPHA, BETA).forEach(cluster.stores()::stop);
        }

        return history;
    }

    private static void announceFiles(final Cluster cluster, final Path source) throws IOException
    {
        for (final Map.Entry<String, String> file : FILES.entrySet())
        {
            Files.createDirectories(source.resolve(file.getKey()).getParent());
            Files.writeString(source.resolve(file.getKey()), file.getValue());
        }

        Files.writeString(source.resolve(REMOVED_FILE), "0.99");
        expect(0, "added", cluster.files().command(ALPHA, "add", source.resolve("rates")));
        expect(0, "files=4 missing=0", cluster.files().command(ALPHA, "pull"));
        expect(0, "removed", cluster.files().command(ALPHA, "rm", REMOVED_FILE));
        for (final String node : List.of(ALPHA, BETA))
        {
            Await.until(node + " has the files", () -> cluster.files().command(node, "pull").out().contains("files=3 missing=0"),
                cluster::log);
        }
    }
}
