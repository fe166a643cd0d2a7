package io.belay.bench.build;

import static java.util.Map.entry;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Which room of the house may speak of which. The modules already keep most of this; here is what their boundaries
 * cannot say, because a class path hands on what a neighbour needs.
 */
final class ImportRules
{
    /** Each room with its folder, and the rooms below it that it may use. All may use {@code support}. */
    private static final Map<String, Component> ROOMS = Map.ofEntries(
        entry("wire", new Component("sbe-schemas")),
        entry("support", new Component("sbe-schemas/support")),
        entry("transfer", new Component("journal/transfer")),
        entry("journal", new Component("journal", "wire", "transfer")),
        entry("wake", new Component("media-driver/wake")),
        entry("transport", new Component("media-driver/transport", "wire", "wake")),
        entry("driver", new Component("media-driver", "wire", "wake", "transport")),
        entry("clock", new Component("engine/clock", "wire")),
        entry("client", new Component("engine/client", "wire", "driver", "transport", "wake")),
        entry("replication", new Component("engine/replication", "wire", "journal", "transfer", "transport", "clock")),
        entry("fanout", new Component("engine/fanout", "wire", "wake", "journal", "driver", "transport")),
        entry("files", new Component("engine/files", "wire", "wake", "journal", "transfer", "transport", "clock", "fanout")),
        entry("runner", new Component("engine/runner", "wire", "wake", "driver", "transport", "client", "fanout")),
        entry("testkit", new Component(
            "engine/testkit", "wire", "journal", "driver", "transport", "client", "fanout", "runner", "node")),
        entry("kv", new Component("engine/kv", "wire", "wake", "journal", "driver", "transport", "clock", "client", "fanout")),
        entry("redis", new Component("engine/redis", "wire", "client", "fanout", "kv")),
        entry("coordination",
        new Component("engine/coordination", "wire", "wake", "journal", "transport", "clock", "replication")),
        entry("node", new Component(
            "engine/node", "wire", "wake", "journal", "driver", "transport", "clock", "client", "replication", "fanout",
            "files", "kv", "runner", "coordination")),
        entry("cli", new Component(
            "engine/cli", "wire", "wake", "journal", "driver", "transport", "clock", "client", "replication", "fanout",
            "files", "kv", "redis", "runner", "coordination", "node")),
        entry("simulator", new Component(
            "bench/simulator", "wire", "journal", "transfer", "transport", "clock", "client", "replication", "fanout",
            "files", "kv", "runner", "coordination")),
        entry("crash", new Component(
            "bench/crash", "wire", "journal", "transport", "clock", "client", "kv", "coordination", "node", "cli", "bench")),
        entry("bench", new Component(
            "bench", "wire", "wake", "journal", "driver", "transport", "clock", "client", "replication", "fanout", "files",
            "kv", "redis", "runner", "coordination", "node", "cli")));

    /** Libraries that a few rooms keep to themselves, so that they can be replaced there. */
    private static final Map<String, List<String>> KEEPERS_BY_LIBRARY = Map.of(
        "net.openhft", List.of("io.belay.journal"),
        "io.aeron", List.of(
            "io.belay.driver", "io.belay.transport", "io.belay.coordination.server", "io.belay.node", "io.belay.cli",
            "io.belay.bench.floor", "io.belay.bench.peers"),
        "org.lmdbjava", List.of("io.belay.kv.lmdb"),
        "picocli", List.of("io.belay.cli", "io.belay.bench", "io.belay.crash", "io.belay.simulator"),
        "software.amazon", List.of("io.belay.files.s3"),
        "uk.co.real_logic", List.of());

    /**
     * Types that programs of 0.1.0 have by their names, and the package whose work each does. They count there: the rest of
     * their old package is below that one.
     */
    private static final Map<String, String> HOMES_BY_TYPE = Map.ofEntries(
        entry("io.belay.journal.ChronicleJournal", "io.belay.journal.chronicle"),
        entry("io.belay.journal.HousekeepingIdleStrategy", "io.belay.journal.chronicle"),
        entry("io.belay.journal.JournalConfig", "io.belay.journal.chronicle"),
        entry("io.belay.journal.JournalHousekeeping", "io.belay.journal.chronicle"),
        entry("io.belay.journal.CycleCursor", "io.belay.journal.cycle"),
        entry("io.belay.journal.CycleFile", "io.belay.journal.cycle"),
        entry("io.belay.journal.JournalFiles", "io.belay.journal.cycle"),
        entry("io.belay.journal.FileSnapshotStore", "io.belay.journal.snapshot"),
        entry("io.belay.journal.SnapshotFiles", "io.belay.journal.snapshot"),
        entry("io.belay.replication.FrameSink", "io.belay.replication.replica"),
        entry("io.belay.replication.MarketDefinition", "io.belay.replication.log"),
        entry("io.belay.journal.ListedCycles", "io.belay.journal.cycle"),
        entry("io.belay.node.cli.Belay", "io.belay.cli"),
        entry("io.belay.node.ConfigException", "io.belay.node.config"),
        entry("io.belay.node.CoordinatorConfig", "io.belay.node.config"),
        entry("io.belay.node.NodeConfig", "io.belay.node.config"),
        entry("io.belay.node.NodeFailure", "io.belay.node.config"),
        entry("io.belay.node.NodeRefusedException", "io.belay.node.config"),
        entry("io.belay.node.NodeScheduling", "io.belay.node.config"),
        entry("io.belay.node.SettingForm", "io.belay.node.config"),
        entry("io.belay.node.Settings", "io.belay.node.config"),
        entry("io.belay.node.MetricDefinition", "io.belay.node.status"),
        entry("io.belay.node.MarketBackup", "io.belay.node.status"),
        entry("io.belay.node.MarketField", "io.belay.node.status"),
        entry("io.belay.node.MarketTable", "io.belay.node.status"),
        entry("io.belay.node.MayGoAlone", "io.belay.node.status"),
        entry("io.belay.node.NodeBackups", "io.belay.node.status"),
        entry("io.belay.node.NodeCounters", "io.belay.node.status"),
        entry("io.belay.node.NodeStatus", "io.belay.node.status"),
        entry("io.belay.node.SeenCoordinators", "io.belay.node.status"),
        entry("io.belay.node.NodeCounterValues", "io.belay.node.status"),
        entry("io.belay.node.ReaderStatuses", "io.belay.node.status"),
        entry("io.belay.node.StoredMarkets", "io.belay.node.status"),
        entry("io.belay.node.Node", "io.belay.node.runtime"),
        entry("io.belay.node.NodeCoordinator", "io.belay.node.runtime"));

    /** Packages that are nobody's business but their neighbours'. */
    private static final Map<String, Neighbours> INNER = Map.of(
        "io.belay.files.s3", new Neighbours("io.belay.files.s3"),
        "io.belay.journal.disk", new Neighbours("io.belay.journal", "io.belay.journal.tools"),
        "io.belay.journal.cycle", new Neighbours("io.belay.journal"),
        "io.belay.journal.chronicle", new Neighbours("io.belay.journal", "io.belay.journal.tools"),
        "io.belay.journal.snapshot", new Neighbours("io.belay.journal", "io.belay.journal.tools"),
        "io.belay.replication.client", new Neighbours("io.belay.replication"),
        "io.belay.replication.feed", new Neighbours("io.belay.replication"),
        "io.belay.replication.term", new Neighbours("io.belay.replication"),
        "io.belay.replication.replica", new Neighbours("io.belay.replication"));

    private static final Pattern ROOM = Pattern.compile("io\\.belay\\.(\\w+)");

    private final List<String> violations = new ArrayList<>();
    private final Map<String, PackageCircles> circlesByRoom = new TreeMap<>();

    private ImportRules()
    {
    }

    /** Every breach of the rules in the main sources below a folder, each in one line. */
    static List<String> violations(final Path root) throws IOException
    {
        final ImportRules rules = new ImportRules();
        for (final Path path : mainSources(root))
        {
            rules.check(SourceFile.parse(root.relativize(path), Files.readString(path)));
        }

        rules.circlesByRoom.values().forEach((circles) -> rules.violations.addAll(circles.violations()));

        return rules.violations;
    }

    /** The main sources below a folder, without those that are generated. */
    static List<Path> mainSources(final Path root) throws IOException
    {
        try (Stream<Path> files = Files.walk(root))
        {
            return files
                .filter((path) -> path.toString().endsWith(".java"))
                .filter((path) -> root.relativize(path).toString().contains("src/main/java/"))
                .filter((path) -> !root.relativize(path).toString().contains("target/"))
                .sorted()
                .toList();
        }
    }

    private void check(final SourceFile source)
    {
        final String name = roomOf(HOMES_BY_TYPE.getOrDefault(source.typeName(), source.packageName()));
        final Component room = ROOMS.get(name);
        if (room == null || !source.path().startsWith(room.folder()))
        {
            violations.add(source.path() + " declares " + source.packageName() + ", which has no place in that folder");
            return;
        }

        for (final String named : source.namedPackages())
        {
            checkLibrary(source, named);
            checkRoom(source, name, room, named);
            checkInner(source, named);
        }

        circlesByRoom.computeIfAbsent(name, (key) -> new PackageCircles(HOMES_BY_TYPE)).add(source);
    }

    private void checkLibrary(final SourceFile source, final String named)
    {
        KEEPERS_BY_LIBRARY.forEach(
            (library, keepers) ->
            {
                if (SourceFile.isWithin(named, library) && !source.isIn(keepers))
                {
                    violations.add(source.path() + " speaks of " + named + ", which only " + keepers + " may");
                }
            });
    }

    private void checkRoom(final SourceFile source, final String name, final Component room, final String named)
    {
        if (SourceFile.isWithin(named, "io.belay") && !SourceFile.isWithin(named, "io.belay.sbe"))
        {
            final String used = roomOf(named);
            if (!used.isEmpty() && !used.equals(name) && !"support".equals(used) && !room.below().contains(used))
            {
                violations.add(source.path() + " speaks of " + named + ", and " + name + " may not use " + used);
            }
        }
    }

    private void checkInner(final SourceFile source, final String named)
    {
        final Neighbours neighbours = INNER.get(named);
        if (null != neighbours && !neighbours.include(source))
        {
            violations.add(source.path() + " speaks of " + named + ", which is an inner room of " + neighbours.house());
        }
    }

    /** {@code io.belay.journal.tools} lies in the room {@code journal}. */
    private static String roomOf(final String packageName)
    {
        final Matcher matcher = ROOM.matcher(packageName);

        return matcher.lookingAt() ? matcher.group(1) : "";
    }

    private record Component(String folder, List<String> below)
    {
        Component(final String folder, final String... below)
        {
            this(folder, List.of(below));
        }
    }

    /** All packages of a house, but for those within one that is only a guest there. */
    private record Neighbours(String house, List<String> guests)
    {
        Neighbours(final String house, final String... guests)
        {
            this(house, List.of(guests));
        }

        boolean include(final SourceFile source)
        {
            return source.isIn(List.of(house)) && !source.isIn(guests);
        }
    }
}
