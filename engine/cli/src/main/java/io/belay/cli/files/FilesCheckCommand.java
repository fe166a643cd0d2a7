package io.belay.cli.files;

import io.belay.cli.common.ChangeOptions;
import io.belay.cli.common.ConfigOptions;
import io.belay.cli.common.FilesSettings;
import io.belay.cli.journal.output.Format;
import io.belay.cli.journal.output.Progress;
import io.belay.clock.Hlc;
import io.belay.files.PublishedFilesCheck;
import io.belay.files.cold.MarketCheck;
import io.belay.files.cold.MarketListing;
import io.belay.files.cold.ObjectCheck;
import io.belay.files.cold.RecoveryPoint;
import io.belay.files.internal.listing.ListingStep;
import io.belay.files.internal.markets.ColdMarketList;
import io.belay.files.pull.Announcement;
import io.belay.files.pull.Manifest;
import io.belay.files.pull.PublishedFileObjects;
import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoreUnavailableException;
import io.belay.files.store.StoredObject;
import io.belay.journal.HlcText;
import io.belay.journal.Sha256;
import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.FilesKeys;
import io.belay.support.internal.IoErrors;
import io.belay.support.text.Line;
import io.belay.wire.MarketId;
import org.agrona.concurrent.SystemNanoClock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** {@code belay files check}: verifies a cold tier. The check is read-only, and needs no node. */
@Command(
    name = "check",
    header = "Verifies that a cold tier can be restored.",
    description = {
        "Verifies that each market can be rebuilt from a cold tier, and prints its recovery point. The check is read-only. It " +
            "runs on any machine, even while the cold tier is being written.",
        "",
        "By default it lists the objects and reads a few headers, which finds missing and empty objects. --deep also finds " +
            "corrupt objects. If belay.files.market is set, the check also finds missing published files. To find the " +
            "consistent point of a configured sharded store, it reads a snapshot of each shard and the later frames."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:no problem was found",
        "1:a market cannot be rebuilt, has a gap or has diverged histories, or a published file is missing",
        "2:invalid command line or configuration",
        "3:an object is corrupt",
        "6:the cold tier, or a part of it, cannot be read"},
    mixinStandardHelpOptions = true)
final class FilesCheckCommand implements Callable<Integer>
{
    @Option(names = "--from", paramLabel = "LOCATION",
        description = "Cold tier to check: s3://bucket/prefix, or a directory (default: belay.files.cold).")
    private String from;

    @Option(names = "--market", split = ",", paramLabel = "NAME",
        description = "Check only this market. May be repeated (default: all markets in the cold tier and in belay.markets).")
    private List<String> markets = new ArrayList<>();

    @Option(names = "--deep", description = "Read every object and verify its checksums.")
    private boolean isDeep;

    @Option(names = "--format", defaultValue = "text", description = "Output format: text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Mixin
    private ConfigOptions options;

    @Spec
    private CommandSpec spec;

    private final Map<String, Long> counts = new LinkedHashMap<>();
    /** The markets that were reported as corrupt, or as anything but {@code ok}. */
    private final Set<String> unreadable = new HashSet<>();
    /** Where a rebuild would end the markets of the sharded stores. */
    private final Map<String, RecoveryPoint> storePoints = new HashMap<>();
    private Line line;
    private Progress progress;
    private long checkedBytes;
    private long checkedObjects;

    @Override
    public Integer call() throws IOException
    {
        markets.forEach((market) -> ChangeOptions.checkMarketName(spec, market));
        final Settings settings = options.settings();
        final FilesSettings files = new FilesSettings(settings);
        final String location = null == from ? settings.text(FilesKeys.COLD, "") : from;
        if (location.isEmpty())
        {
            throw new ParameterException(spec.commandLine(), "no cold tier is configured: use --from, or set " + FilesKeys.COLD);
        }

        final String filesMarket = settings.text(FilesKeys.MARKET, "");
        line = format.newLine();
        Stream.of("markets", "objects", "bytes", "broken", "conflict", "unknown", "gaps", "corrupt", "missingFiles")
            .forEach((name) -> counts.put(name, 0L));
        try (SegmentStore store = files.coldTier(location).open())
        {
            store.init();
            findStorePoints(store, files.shardedStores());
            checkAll(store, markets.isEmpty() ? files.configuredMarkets() : markets);
            if (markets.isEmpty() || markets.contains(filesMarket))
            {
                checkAnnouncedFiles(store, filesMarket);
            }
        }

        line.lead("kind", "summary");
        counts.forEach(line::number);
        line.flag("deep", isDeep);
        printLine();

        return counts.get("corrupt") > 0 ? ExitCodes.CORRUPTION : counts.get("unknown") > 0 ? ExitCodes.PRECONDITION :
            Stream.of("broken", "conflict", "gaps", "missingFiles").anyMatch((name) -> counts.get(name) > 0) ?
            ExitCodes.NEGATIVE : ExitCodes.OK;
    }

    private void findStorePoints(final SegmentStore store, final Map<String, List<String>> stores) throws IOException
    {
        stores.values().removeIf((shards) -> !markets.isEmpty() && shards.stream().noneMatch(markets::contains));
        for (final Map.Entry<String, List<String>> each : stores.entrySet())
        {
            final StorePointFinder finder = new StorePointFinder(each.getKey(), each.getValue());
            ListingStep.relistIfDeleted(() -> storePoints.putAll(finder.find(store)));
            if (null != finder.point() && finder.point().lacksOverlap())
            {
                spec.commandLine().getErr().println("belay: " + RebuildReport.overlapWarning(each.getKey()));
            }
        }
    }

    private void checkAll(final SegmentStore store, final List<String> expected) throws IOException
    {
        final Map<Long, MarketListing> listings = markets.isEmpty() ? MarketListing.all(store, "") : new TreeMap<>();
        final Map<Long, String> names = new HashMap<>();
        for (final String market : expected)
        {
            names.put(MarketId.of(market), market);
            listings.putIfAbsent(
                MarketId.of(market), markets.isEmpty() ? new MarketListing() : MarketListing.of(store, MarketId.of(market)));
        }

        final ColdMarketList stored = new ColdMarketList(store);
        final MarketList list = stored.read();
        stored.corrupt().forEach((object, description) -> printProblem("corrupt", "corrupt", "market-list", object, description));
        if (markets.isEmpty())
        {
            applyMarketList(list, listings, names);
        }

        if (listings.isEmpty() && 0 == list.digest())
        {
            throw new IOException(store + " contains no market: use the location that is configured in belay.files.cold");
        }

        startProgress(listings.values().stream().mapToLong(MarketListing::bytes).sum());
        for (final Long marketId : List.copyOf(listings.keySet()))
        {
            final MarketListing listing = listings.remove(marketId);
            check(store, marketId, names.containsKey(marketId) ? names.get(marketId) : nameOf(store, marketId, listing), listing);
        }

        progress.end();
    }

    /** As in a rebuild, a deleted market is skipped, and a created one that has no objects yet is not an error. */
    private void applyMarketList(final MarketList list, final Map<Long, MarketListing> listings, final Map<Long, String> names)
    {
        listings.keySet().removeIf(list::isDeleted);
        for (final MarketRecord market : list.markets())
        {
            names.put(market.marketId(), market.name());
            if (market.hasPlacement() && !listings.containsKey(market.marketId()))
            {
                spec.commandLine().getErr().println("belay: WARNING market '" + market.name() + "' was created, but has no " +
                    "objects: a rebuild would restore it empty. Unless it is new, see the log of 'belay files run'");
            }
        }
    }

    /**
     * Checks that the cold tier has every published file. The announcements are read before the objects are listed, so that a
     * file that is added in the meantime is not reported as missing.
     */
    private void checkAnnouncedFiles(final SegmentStore store, final String filesMarket) throws IOException
    {
        final Manifest announced = filesMarket.isEmpty() ? null : announcedIn(store, filesMarket);
        final List<StoredObject> objects = store.list(PublishedFileObjects.PREFIX, "");
        if (filesMarket.isEmpty() && !objects.isEmpty())
        {
            spec.commandLine().getErr().println("belay: WARNING missing published files cannot be detected: pass the " +
                "configuration, or -D" + FilesKeys.MARKET + "=NAME");
        }

        for (final Announcement file : null == announced ? List.<Announcement>of() :
            PublishedFilesCheck.missing(announced, objects))
        {
            printProblem("missing", "missingFiles", filesMarket, PublishedFileObjects.namesOf(file.sha256()).get(0),
                "the file '" +
                file.name() + "' is missing or truncated. 'belay files run' uploads it if a machine still has it");
        }

        checkDigests(store, objects);
    }

    /**
     * Returns the manifest of published files, or null if the files market cannot be read to its end. Corruption is reported here
     * unless it has been reported already.
     */
    private Manifest announcedIn(final SegmentStore store, final String filesMarket) throws IOException
    {
        try
        {
            return unreadable.contains(filesMarket) ? null : PublishedFilesCheck.publishedIn(store, filesMarket);
        }
        catch (final CorruptObjectException ex)
        {
            printProblem("corrupt", "corrupt", filesMarket, ex.name().toString(), ex.getMessage());

            return null;
        }
    }

    private void checkDigests(final SegmentStore store, final List<StoredObject> objects) throws IOException
    {
        final long bytes = objects.stream().mapToLong(StoredObject::length).sum();
        counts.merge("objects", (long)objects.size(), Long::sum);
        counts.merge("bytes", bytes, Long::sum);
        startProgress(bytes);
        for (final StoredObject object : isDeep ? objects : List.<StoredObject>of())
        {
            final Sha256 expected = PublishedFileObjects.digestOf(object.name());
            if (null != expected && !expected.equals(ObjectCheck.digest(store, object.name(), 0, SegmentStore.TO_THE_END)))
            {
                printProblem("corrupt", "corrupt", "announced", object.name(), "does not match its SHA-256. If a machine still " +
                    "has the file, move this object out of the cold tier, and keep it until 'belay files run' replaces it");
            }

            onChecked(object.length());
        }

        progress.end();
    }

    private void startProgress(final long bytes)
    {
        checkedBytes = 0;
        checkedObjects = 0;
        progress = Progress.isTerminal() ?
            new Progress(spec.commandLine().getErr(), SystemNanoClock.INSTANCE, bytes, "objects") : Progress.none();
    }

    private void onChecked(final long length)
    {
        checkedBytes += length;
        progress.update(checkedBytes, ++checkedObjects);
    }

    /** Returns the market's name, or its id if the name cannot be read. The market's check then reports the cause. */
    private static String nameOf(final SegmentStore store, final long marketId, final MarketListing listing)
    {
        try
        {
            final ObjectName first = listing.names().get(0);

            return ObjectName.Kind.ORIGIN == first.kind() ? ObjectCheck.marketName(store, first) : MarketId.toHex(marketId);
        }
        catch (final IOException ex)
        {
            return MarketId.toHex(marketId);
        }
    }

    private void check(final SegmentStore store, final long marketId, final String market, final MarketListing listing)
        throws IOException
    {
        RecoveryPoint point;
        long firstTxid = 0;
        boolean isReadable = false;
        try
        {
            final BitSet verified = new BitSet(); // A check may list the market again; verify each object only once.
            final Set<ObjectName> verifiedUnlisted = new HashSet<>();
            final MarketCheck check = MarketCheck.of(store, marketId, listing, (name, length) ->
            {
                final int index = listing.indexOf(name);
                if (index >= 0 ? verified.get(index) : verifiedUnlisted.contains(name))
                {
                    return;
                }

                if (isDeep || ObjectName.Kind.ORIGIN == name.kind())
                {
                    ObjectCheck.readAll(store, name);
                }

                if (index >= 0)
                {
                    verified.set(index);
                    onChecked(length);
                }
                else
                {
                    verifiedUnlisted.add(name);
                }
            });
            check.corrupt()
                .forEach((name, description) -> printProblem("corrupt", "corrupt", market, name.toString(), description));
            check.gaps().forEach((description) -> printProblem("gap", "gaps", market, null, description));
            point = check.recoveryPoint();
            firstTxid = RecoveryPoint.State.OK == point.state() ? check.firstTxid() : 0;
            isReadable = RecoveryPoint.State.OK == point.state() && check.corrupt().isEmpty();
        }
        catch (final StoreUnavailableException ex)
        {
            throw ex;
        }
        catch (final IOException ex)
        {
            point = RecoveryPoint.unknown(IoErrors.describe(ex));
        }

        printMarket(market, point, firstTxid, listing);
        if (!isReadable)
        {
            unreadable.add(market);
        }
    }

    private void printProblem(final String kind, final String count, final String market, final String name,
        final String description)
    {
        counts.merge(count, 1L, Long::sum);
        line.lead("kind", kind);
        line.lead("market", market);
        if (null != name)
        {
            line.word("object", name);
        }

        line.text("what", description);
        printLine();
    }

    private void printMarket(final String market, final RecoveryPoint point, final long firstTxid, final MarketListing listing)
    {
        final String state = point.state().name().toLowerCase(Locale.ROOT);
        counts.computeIfPresent(state, (_, count) -> count + 1);
        counts.merge("markets", 1L, Long::sum);
        counts.merge("objects", (long)listing.size(), Long::sum);
        counts.merge("bytes", listing.bytes(), Long::sum);
        line.lead("kind", state);
        line.lead("market", market);
        if (RecoveryPoint.State.OK == point.state())
        {
            line.number("firstTxid", firstTxid);
            final RecoveryPoint inStore = storePoints.getOrDefault(market, point);
            final RecoveryPoint reached = RecoveryPoint.State.OK == inStore.state() ? inStore : point;
            line.number("lastTxid", reached.txid());
            line.word("lastTime", HlcText.instant(Hlc.of(reached.timeMs(), 0)));
            if (reached.txid() < point.txid())
            {
                line.number("storedTxid", point.txid());
            }

            if (RecoveryPoint.State.OK != inStore.state())
            {
                spec.commandLine().getErr()
                    .println("belay: WARNING market '" + market + "' may end earlier: " + inStore.reason());
            }
        }
        else
        {
            line.text("reason", point.reason());
        }

        line.number("objects", listing.size());
        printLine();
    }

    private void printLine()
    {
        spec.commandLine().getOut().println(line.take());
        spec.commandLine().getOut().flush();
    }
}
