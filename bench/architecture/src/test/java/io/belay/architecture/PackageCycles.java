package io.belay.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.cycle_detection.CycleDetector;
import com.tngtech.archunit.library.cycle_detection.Edge;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import com.tngtech.archunit.library.dependencies.SliceRule;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rules against cycles between packages, and their exceptions. The cycles exist because released types cannot move to the
 * packages in which they belong. Do not add cycles. List a new type only if it is split off a listed one, and shares
 * its package-private members.
 */
final class PackageCycles
{
    /** For each known cycle, the dependency that closes it. */
    private static final List<Use> KNOWN_CYCLES = List.of(
        new Use("io.belay.journal", "io.belay.journal.chronicle"),
        new Use("io.belay.journal", "io.belay.journal.cycle"),
        new Use("io.belay.journal", "io.belay.journal.snapshot"),
        new Use("io.belay.node", "io.belay.node.config"),
        new Use("io.belay.node", "io.belay.node.runtime"),
        new Use("io.belay.node", "io.belay.node.status"),
        new Use("io.belay.replication.replica", "io.belay.replication"),
        new Use("io.belay.replication.snapshot", "io.belay.replication"),
        new Use("io.belay.replication.term", "io.belay.replication"));

    /** The types that cause those cycles, each with the package in which it belongs. */
    private static final Map<String, String> LOGICAL_PACKAGES = Stream.of(
        belongIn("io.belay.cli", "io.belay.node.cli", "Belay"),
        belongIn(
            "io.belay.journal.chronicle", "io.belay.journal", "ChronicleJournal", "HousekeepingIdleStrategy", "JournalConfig",
            "JournalHousekeeping", "EpochTrimmer"),
        belongIn(
            "io.belay.journal.cycle", "io.belay.journal", "CycleCursor", "CycleFile", "JournalFiles", "ListedCycles",
            "SummaryCache"),
        belongIn("io.belay.journal.snapshot", "io.belay.journal", "FileSnapshotStore", "SnapshotFiles"),
        belongIn(
            "io.belay.node.config", "io.belay.node", "ConfigException", "CoordinatorConfig", "NodeConfig", "NodeFailure",
            "NodeRefusedException", "NodeScheduling", "FollowerKeys", "MachineKeys", "ServiceKeys", "SettingForm",
            "Settings", "MarketKeys", "MarketSettings"),
        belongIn("io.belay.node.runtime", "io.belay.node", "Node", "NodeCoordinator"),
        belongIn(
            "io.belay.node.status", "io.belay.node", "MarketBackup", "MarketField", "MarketFollower", "MarketTable",
            "MayGoAlone", "MetricDefinition", "NodeBackups", "NodeCounterValues", "NodeCounters", "NodeStatus", "ReaderStatuses",
            "SeenCoordinators", "StoredMarkets", "MarketTableLayout"),
        belongIn("io.belay.replication.log", "io.belay.replication", "MarketDefinition"),
        belongIn("io.belay.replication.replica", "io.belay.replication", "FrameSink"))
        .flatMap(Function.identity()).collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));

    private PackageCycles()
    {
    }

    static ArchRule noNewCycle()
    {
        SliceRule rule = freeOfCycles("their packages", JavaClass::getPackageName);
        for (final Use known : KNOWN_CYCLES)
        {
            rule = rule.ignoreDependency(
                describe(known.origin(), (JavaClass type) -> type.getPackageName().equals(known.origin())),
                describe(known.target(), (JavaClass type) -> type.getPackageName().equals(known.target())));
        }

        return rule;
    }

    /** Keeps the known cycles from spreading: they would all disappear if the listed types could move. */
    static ArchRule noCycleBetweenLogicalPackages()
    {
        return freeOfCycles("their logical packages", PackageCycles::logicalPackage);
    }

    /** Returns the known cycles and the listed types that no longer exist. */
    static List<String> obsoleteExceptions(final JavaClasses classes)
    {
        final Set<Use> uses = new HashSet<>();
        classes.forEach((type) -> type.getDirectDependenciesFromSelf().forEach(
            (dependency) -> uses.add(new Use(type.getPackageName(), dependency.getTargetClass().getPackageName()))));
        final Set<String> packages = classes.stream().map(JavaClass::getPackageName).collect(Collectors.toSet());
        uses.removeIf((use) -> use.origin().equals(use.target()) || !packages.contains(use.target()));

        final List<String> obsolete = new ArrayList<>();
        for (final Use known : KNOWN_CYCLES)
        {
            final List<Edge<String>> edges = uses.stream().filter((use) -> use.equals(known) || !KNOWN_CYCLES.contains(use))
                .map((use) -> Edge.create(use.origin(), use.target())).toList();
            if (CycleDetector.detectCycles(packages, edges).isEmpty())
            {
                obsolete.add(known.origin() + " -> " + known.target());
            }
        }
        LOGICAL_PACKAGES.keySet().stream().filter((type) -> !classes.contain(type)).forEach(obsolete::add);

        return obsolete;
    }

    static String logicalPackage(final JavaClass type)
    {
        return LOGICAL_PACKAGES.getOrDefault(MainClasses.topLevelName(type), type.getPackageName());
    }

    private static SliceRule freeOfCycles(final String description, final Function<JavaClass, String> packageOf)
    {
        return slices().assignedFrom(new SliceAssignment()
        {
            @Override
            public SliceIdentifier getIdentifierOf(final JavaClass type)
            {
                return SliceIdentifier.of(packageOf.apply(type));
            }

            @Override
            public String getDescription()
            {
                return description;
            }
        }).should().beFreeOfCycles();
    }

    private static Stream<Map.Entry<String, String>> belongIn(final String logical, final String actual, final String... types)
    {
        return Stream.of(types).map((type) -> Map.entry(actual + '.' + type, logical));
    }

    private record Use(String origin, String target)
    {
    }
}
