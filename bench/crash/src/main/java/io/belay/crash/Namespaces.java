package io.belay.crash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Two network namespaces, one for each machine, connected by a veth pair with Ethernet's MTU of 1500.
 * <p>
 * One direction of the link is cut by sending its packets to an unused MAC address, so they are dropped silently, as by a broken
 * switch. Packet loss and duplication use nft rules.
 */
final class Namespaces implements AutoCloseable
{
    private static final String ADDRESS_PREFIX = "10.213.77.";
    private static final String UNUSED_MAC_ADDRESS = "02:00:00:00:00:fe";
    private static final String TABLE = "belay_crash";

    private final String[] names;
    private final String[] links;

    private Namespaces(final String id)
    {
        names = new String[]{"belay-" + id + "-a", "belay-" + id + "-b"};
        links = new String[]{"bc" + id + "a", "bc" + id + "b"};
    }

    /** Returns the reason why namespaces cannot be created on this machine, or null if they can. */
    static String whyNot()
    {
        return SystemProgram.whyNotAsRoot("ip", "nsenter");
    }

    static Namespaces create() throws IOException
    {
        final Namespaces made = new Namespaces(Long.toString(ProcessHandle.current().pid(), Character.MAX_RADIX));
        try
        {
            made.make();

            return made;
        }
        catch (final IOException ex)
        {
            made.close();
            throw ex;
        }
    }

    private void make() throws IOException
    {
        for (final String name : names)
        {
            ip("netns", "add", name);
        }

        ip("link", "add", links[0], "netns", names[0], "address", hardwareAddress(0), "type", "veth",
            "peer", "name", links[1], "netns", names[1], "address", hardwareAddress(1));
        for (int i = 0; i < names.length; i++)
        {
            ip("-n", names[i], "addr", "add", address(i) + "/24", "dev", links[i]);
            ip("-n", names[i], "link", "set", links[i], "gso_max_segs", "1", "up"); // Loss must hit single packets.
            ip("-n", names[i], "link", "set", "lo", "up");
            coalesce(i, "on");
            connect(i);
        }
    }

    /** Sets whether a machine coalesces arriving datagrams, as a real interface does. Without ethtool, it never does. */
    private void coalesce(final int machine, final String state) throws IOException
    {
        if (SystemProgram.exists("ethtool"))
        {
            ip("netns", "exec", names[machine], "ethtool", "-K", links[machine], "gro", state, "rx-udp-gro-forwarding", state);
        }
    }

    private static String hardwareAddress(final int machine)
    {
        return "02:00:00:00:00:0" + (machine + 1);
    }

    /** Returns a machine's IP address on the link. */
    String address(final int machine)
    {
        return ADDRESS_PREFIX + (machine + 1);
    }

    /** Returns the prefix that runs a command in a machine's network namespace. The mount namespace is not changed. */
    List<String> enter(final int machine)
    {
        return List.of("nsenter", "--net=/run/netns/" + names[machine]);
    }

    /** Drops all packets that a machine sends. */
    void cut(final int machine) throws IOException
    {
        neighbour(machine, UNUSED_MAC_ADDRESS);
    }

    void connect(final int machine) throws IOException
    {
        neighbour(machine, hardwareAddress(1 - machine));
    }

    private void neighbour(final int machine, final String hardwareAddress) throws IOException
    {
        ip("-n", names[machine], "neigh", "replace", address(1 - machine), "lladdr", hardwareAddress,
            "dev", links[machine], "nud", "permanent");
    }

    /** Drops a percentage of the packets that a machine receives. */
    void lose(final int machine, final int percent) throws IOException
    {
        coalesce(machine, "off");
        nft(machine, "add table inet " + TABLE);
        nft(machine, "add chain inet " + TABLE + " in { type filter hook input priority 0 ; }");
        nft(machine, "add rule inet " + TABLE + " in iifname " + links[machine] + " numgen random mod 100 < " + percent +
            " drop");
    }

    /** Duplicates a percentage of the packets that a machine sends. */
    void duplicate(final int machine, final int percent) throws IOException
    {
        nft(machine, "add table netdev " + TABLE);
        nft(machine, "add chain netdev " + TABLE + " out { type filter hook egress device " + links[machine] +
            " priority 0 ; }");
        nft(machine, "add rule netdev " + TABLE + " out numgen random mod 100 < " + percent + " dup to " +
            links[machine]);
    }

    /** Stops packet loss and duplication. */
    void clearRules(final int machine) throws IOException
    {
        nft(machine, "flush ruleset");
        coalesce(machine, "on");
    }

    private void nft(final int machine, final String rule) throws IOException
    {
        SystemProgram.run("ip", "netns", "exec", names[machine], "nft", rule);
    }

    private static void ip(final String... arguments) throws IOException
    {
        SystemProgram.run(Stream.concat(Stream.of("ip"), Stream.of(arguments)).toArray(String[]::new));
    }

    @Override
    public void close() throws IOException
    {
        for (final String name : names)
        {
            if (Files.exists(Path.of("/run/netns", name)))
            {
                ip("netns", "del", name);
            }
        }
    }
}
