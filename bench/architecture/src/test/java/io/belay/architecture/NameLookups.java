package io.belay.architecture;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import com.tngtech.archunit.core.domain.JavaClasses;

/** Finds the classes that resolve host names. A lookup blocks its thread for up to 30 s if the name service is down. */
final class NameLookups
{
    /** These classes resolve names on a dedicated thread, or during start-up. */
    static final Set<String> ALLOWED = Set.of(
        "io.belay.bench.command.HostAndPort",
        "io.belay.bench.floor.NioPair",
        "io.belay.bench.floor.NioStandby",
        "io.belay.bench.process.LocalCluster",
        "io.belay.cli.doctor.DoctorCommand",
        "io.belay.cli.machine.StartChecks",
        "io.belay.cli.redis.RedisSettings",
        "io.belay.cli.web.WebServer",
        "io.belay.coordination.server.Coordinator",
        "io.belay.node.runtime.HostLookup",
        "io.belay.node.runtime.LocalEndpoint",
        "io.belay.runner.UnreachedReplicas",
        "io.belay.transport.CachedHost",
        "io.belay.transport.CachingNameResolver",
        "io.belay.transport.HostAddress");

    private static final Set<String> LOOKUPS = Set.of(
        "java.net.InetAddress.getAllByName(java.lang.String)",
        "java.net.InetAddress.getByName(java.lang.String)",
        "java.net.InetAddress.getLocalHost()",
        "java.net.InetSocketAddress.<init>(java.lang.String, int)");

    private NameLookups()
    {
    }

    static Set<String> callers(final JavaClasses classes)
    {
        return classes.stream()
            .filter((type) -> type.getCodeUnitAccessesFromSelf().stream()
                .anyMatch((access) -> LOOKUPS.contains(access.getTarget().getFullName())))
            .map(MainClasses::topLevelName)
            .collect(Collectors.toCollection(TreeSet::new));
    }
}
