package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;

/** A name service that is away takes up to half a minute to say so, and a thread that asks it does nothing meanwhile. */
class NameLookupsTest
{
    /** These ask on a thread of their own, or before anything runs. */
    private static final Set<String> MAY_WAIT = Set.of(
        "DoctorCommand.java", "Coordinator.java", "HostAddress.java", "HostLookup.java", "CachedHost.java", "LocalEndpoint.java",
        "CachingNameResolver.java", "WebServer.java", "RedisSettings.java",
        // The doctor passes addresses that are already resolved.
        "HostResolver.java", "PortChecks.java",
        // Benchmarks: the first two parse an option or a setting, and the others pass addresses that are already resolved.
        "HostAndPort.java", "LocalCluster.java", "Flood.java", "RemoteStandby.java", "StandbyServer.java");

    /** An address in hand is none. */
    private static final Pattern LOOKUP = Pattern.compile(
        "new InetSocketAddress\\((?!InetAddress\\.getLoopback|\\d)|InetAddress\\s*(\\.|::)\\s*get(ByName|AllByName|LocalHost)");

    @Test
    void shouldLeaveHostNamesToThreadsThatMayWait() throws IOException
    {
        final Set<String> found = new TreeSet<>();
        for (final Path path : ImportRules.mainSources(Repository.root()))
        {
            if (LOOKUP.matcher(Files.readString(path)).find())
            {
                found.add(path.getFileName().toString());
            }
        }

        assertEquals(new TreeSet<>(MAY_WAIT), found);
    }
}
