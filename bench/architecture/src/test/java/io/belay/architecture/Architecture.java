package io.belay.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.lang.conditions.ArchConditions.be;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The dependencies that main code may have. Maven cannot enforce these rules, because a module's class path also contains its
 * transitive dependencies.
 */
final class Architecture
{
    private static final List<Component> COMPONENTS = List.of(
        new Component("wire", "sbe-schemas"),
        new Component("support", "sbe-schemas/support"),
        new Component("transfer", "journal/transfer"),
        new Component("journal", "journal", "wire", "transfer"),
        new Component("wake", "media-driver/wake"),
        new Component("transport", "media-driver/transport", "wire", "wake"),
        new Component("driver", "media-driver", "wire", "wake", "transport"),
        new Component("clock", "engine/clock", "wire"),
        new Component("client", "engine/client", "wire", "driver", "transport", "wake"),
        new Component("replication", "engine/replication", "wire", "journal", "transfer", "transport", "clock"),
        new Component("fanout", "engine/fanout", "wire", "wake", "journal", "driver", "transport"),
        new Component("files", "engine/files", "wire", "wake", "journal", "transfer", "transport", "clock", "fanout"),
        new Component("runner", "engine/runner", "wire", "wake", "driver", "transport", "client", "fanout"),
        new Component(
            "testkit", "engine/testkit", "wire", "journal", "driver", "transport", "client", "fanout", "runner", "node"),
        new Component("kv", "engine/kv", "wire", "wake", "journal", "driver", "transport", "clock", "client", "fanout"),
        new Component("redis", "engine/redis", "wire", "client", "fanout", "kv"),
        new Component("coordination", "engine/coordination", "wire", "wake", "journal", "transport", "clock", "replication"),
        new Component(
            "node", "engine/node", "wire", "wake", "journal", "driver", "transport", "clock", "client", "replication",
            "fanout", "files", "kv", "runner", "coordination"),
        new Component(
            "cli", "engine/cli", "wire", "wake", "journal", "driver", "transport", "clock", "client", "replication", "fanout",
            "files", "kv", "redis", "runner", "coordination", "node"),
        new Component(
            "simulator", "bench/simulator", "wire", "journal", "transfer", "transport", "clock", "client", "replication",
            "fanout", "files", "kv", "runner", "coordination", "node"),
        new Component(
            "crash", "bench/crash", "wire", "journal", "transport", "clock", "client", "kv", "coordination", "node", "cli",
            "bench"),
        new Component(
            "site", "bench/site", "wire", "journal", "driver", "transport", "client", "fanout", "files", "kv", "runner", "node",
            "crash", "bench"),
        new Component(
            "bench", "bench", "wire", "wake", "journal", "driver", "transport", "clock", "client", "replication", "fanout",
            "files", "kv", "redis", "runner", "coordination", "node", "cli"));

    private Architecture()
    {
    }

    static Stream<ArchRule> dependencyRules()
    {
        final DescribedPredicate<JavaClass> journal = resideInAPackage("io.belay.journal..");

        return Stream.concat(COMPONENTS.stream().map(Component::rule), Stream.of(
            // Libraries are confined to a few packages, so that they can be replaced.
            onlyUsedBy(journal, "net.openhft.."),
            onlyUsedBy(
                resideInAnyPackage(
                    "io.belay.driver..", "io.belay.transport..", "io.belay.coordination.server..", "io.belay.node..",
                    "io.belay.cli..", "io.belay.bench.floor..", "io.belay.bench.peers.."),
                "io.aeron.."),
            onlyUsedBy(resideInAPackage("io.belay.kv.lmdb.."), "org.lmdbjava.."),
            onlyUsedBy(
                resideInAnyPackage("io.belay.cli..", "io.belay.bench..", "io.belay.crash..", "io.belay.simulator.."),
                "picocli.."),
            onlyUsedBy(resideInAPackage("io.belay.files.s3.."), "software.amazon.."),
            noClasses().should().dependOnClassesThat().resideInAPackage("uk.co.real_logic.."),

            // Packages that are private to a part of their module.
            onlyUsedBy(resideInAPackage("io.belay.files.s3.."), "io.belay.files.s3.."),
            onlyUsedBy(journal, "io.belay.journal.cycle.."),
            onlyUsedBy(
                journal.and(not(resideInAPackage("io.belay.journal.tools.."))),
                "io.belay.journal.disk..", "io.belay.journal.chronicle..", "io.belay.journal.snapshot.."),
            onlyUsedBy(
                resideInAPackage("io.belay.replication.."),
                "io.belay.replication.client..", "io.belay.replication.feed..", "io.belay.replication.replica.."),
            // SpareCheck is exempt because the node's gauges poll it.
            noClasses().that().resideOutsideOfPackage("io.belay.replication..").should().dependOnClassesThat(
                resideInAPackage("io.belay.replication.term..").and(not(simpleName("SpareCheck"))))));
    }

    /** Also rejects a class that belongs to no component, which the dependency rules would not check. */
    static ArchRule directoryRule(final Path root)
    {
        return classes().should(be(describe(
            "in the directory of a listed component",
            (JavaClass type) -> COMPONENTS.stream().anyMatch((component) -> component.contains(type) &&
                Path.of(type.getSource().orElseThrow().getUri()).startsWith(root.resolve(component.directory()))))));
    }

    private static ArchRule onlyUsedBy(final DescribedPredicate<JavaClass> users, final String... packages)
    {
        return noClasses().that(DescribedPredicate.doNot(users)).should().dependOnClassesThat().resideInAnyPackage(packages);
    }

    /** The packages under {@code io.belay.NAME}, and the components that they may use besides {@link #SHARED}. */
    private record Component(String name, String directory, List<String> dependencies)
    {
        private static final String PREFIX = "io.belay.";
        private static final List<String> SHARED = List.of("support", "sbe");

        Component(final String name, final String directory, final String... dependencies)
        {
            this(name, directory, List.of(dependencies));
        }

        ArchRule rule()
        {
            return classes().that(describe("belong to " + name, this::contains))
                .should().onlyDependOnClassesThat(describe(name + " may use: " + dependencies, this::mayUse));
        }

        boolean contains(final JavaClass type)
        {
            return name.equals(componentOf(type));
        }

        private boolean mayUse(final JavaClass type)
        {
            final String used = componentOf(type);

            return used.isEmpty() || name.equals(used) || SHARED.contains(used) || dependencies.contains(used);
        }

        private static String componentOf(final JavaClass type)
        {
            final String packageName = PackageCycles.logicalPackage(type) + '.';
            final int end = packageName.indexOf('.', PREFIX.length());

            return packageName.startsWith(PREFIX) && end > 0 ? packageName.substring(PREFIX.length(), end) : "";
        }
    }
}
