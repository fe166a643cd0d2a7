package io.belay.transport.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads the kernel's counts of IP fragments. The sockets permit fragmentation, so only these counts reveal it. */
public final class IpFragments
{
    private IpFragments()
    {
    }

    /**
     * Returns the number of fragments that all programs of this machine have sent, or -1 if it is unknown.
     *
     * @param root the directory that contains {@code proc}.
     */
    public static long sentCount(final Path root)
    {
        final List<List<String>> ipv4 = rows(root.resolve("proc/net/snmp"), "Ip: ");
        final List<List<String>> ipv6 = rows(root.resolve("proc/net/snmp6"), "Ip6FragCreates");
        final int column = 2 == ipv4.size() ? ipv4.get(0).indexOf("FragCreates") : -1;

        return column < 0 ? -1 :
            Long.parseLong(ipv4.get(1).get(column)) + (ipv6.isEmpty() ? 0 : Long.parseLong(ipv6.get(0).get(1)));
    }

    private static List<List<String>> rows(final Path file, final String prefix)
    {
        try
        {
            return Files.readAllLines(file).stream().filter((line) -> line.startsWith(prefix))
                .map((line) -> List.of(line.split("\\s+", -1))).toList();
        }
        catch (final IOException ex)
        {
            return List.of();
        }
    }
}
