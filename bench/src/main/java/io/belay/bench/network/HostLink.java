package io.belay.bench.network;

import java.util.Locale;

/**
 * The link between a host and an {@link EthernetSwitch}. Its faults add up, and last until {@link #heal}. As on a real network,
 * the sender of a dropped packet gets no error.
 * <p>
 * A veth pair would pass a batch of UDP datagrams through as one packet. Here the sender splits it, so that faults hit single
 * packets, and the receiver may coalesce what is left, as a real interface does. Only netem reorders whole batches.
 */
public final class HostLink
{
    /** The MTU of a new link, which is that of standard Ethernet. */
    public static final int DEFAULT_MTU = 1500;

    /** The switch forwards frames of any length that a host can send. */
    private static final int SWITCH_MTU = 65_535;
    private static final int PARTS_PER_MILLION = 1_000_000;
    private static final int BYTES_PER_MS_AT_ONE_MBIT = 125;
    /** A token bucket must hold at least one jumbo frame. */
    private static final int BURST_BYTES_MIN = 10_000;

    private final Namespace bridge;
    private final Namespace host;
    private final String port;
    private final String macAddress;
    private final String address;
    private final LinkDelay delay;
    private boolean isRateLimited;
    private boolean isDropping;

    HostLink(final Namespace bridge, final Namespace host, final int number, final String address)
    {
        this.bridge = bridge;
        this.host = host;
        this.address = address;
        port = "port" + number;
        macAddress = String.format(Locale.ROOT, "02:00:00:00:00:%02x", number);
        delay = new LinkDelay(bridge, host, port);
        bridge.run("""
            ip link add "$1" mtu "$2" type veth peer name eth0 mtu "$3" address "$4" netns "$5"
            ip link set "$1" master switch up
            nft "table netdev $1 { counter dropped { }; chain out { type filter hook egress device $1 priority 0; }; }"
            """, port, SWITCH_MTU, DEFAULT_MTU, macAddress, host.pid());
        // Without duplicate address detection, an IPv6 address is usable at once.
        host.run("""
            ip address add $1 dev eth0
            ip link set lo up
            ip link set eth0 up
            ethtool -K eth0 tx-udp-segmentation off gro on rx-udp-gro-forwarding on
            """, address + (address.contains(":") ? "/64 nodad" : "/24"));
    }

    /** With permanent neighbours, a fault cannot hit address resolution, whose retries would outlast it. */
    void addNeighbour(final HostLink peer)
    {
        host.run("ip neighbour replace $1 lladdr $2 dev eth0 nud permanent", peer.address, peer.macAddress);
    }

    /**
     * Sets the host's MTU, and makes the host split TCP's sends too. A veth interface coalesces arriving TCP packets only if the
     * offload is also off at its other end.
     */
    void limitAllPackets(final int mtu)
    {
        host.run("ip link set eth0 mtu $1; ethtool -K eth0 tso off", mtu);
        bridge.run("ethtool -K $1 tso off", port);
    }

    public String macAddress()
    {
        return macAddress;
    }

    /**
     * Drops the packets that match an nftables expression as they leave the switch for the host, as Ethernet frames. Only
     * unicast packets match, which keeps the kernel's own multicast out of the counter.
     */
    public void drop(final String match)
    {
        bridge.run("nft \"add rule netdev $1 out ether daddr $2 $3 counter name dropped drop\"", port, macAddress, match);
        isDropping = true;
    }

    /** Drops a percentage of the arriving packets, above 0 and up to 100. The kernel chooses them, so no seed repeats a run. */
    public void dropAtRandom(final double percent)
    {
        drop(atRandom(percent));
    }

    /** Like {@link #dropAtRandom}, for the packets of one sender. */
    public void dropAtRandomFrom(final HostLink sender, final double percent)
    {
        drop("ether saddr " + sender.macAddress + " " + atRandom(percent));
    }

    private static String atRandom(final double percent)
    {
        return "numgen random mod " + PARTS_PER_MILLION + " <= " + (Math.round(percent / 100 * PARTS_PER_MILLION) - 1);
    }

    /** Returns the number of packets that the nftables rules of the link and of the host have dropped. */
    public long droppedPackets()
    {
        final String sum = " | awk '$1 == \"packets\" { sum += $2 } END { print sum + 0 }'";

        return Long.parseLong(host.run("nft list counters" + sum)) +
            Long.parseLong(bridge.run("nft list counter netdev $1 dropped" + sum, port));
    }

    /** Limits the rate at which the switch sends to the host. The switch drops what does not fit into its queue. */
    public void limitRate(final int megabitsPerSecond, final int queueBytes)
    {
        bridge.run("tc qdisc replace dev $1 root tbf rate $2mbit burst $3 limit $4",
            port, megabitsPerSecond, Math.max(BURST_BYTES_MIN, megabitsPerSecond * BYTES_PER_MS_AT_ONE_MBIT), queueBytes);
        isRateLimited = true;
    }

    /** Returns the number of packets that did not fit into the queue of the current {@linkplain #limitRate rate limit}. */
    public long overflowedPackets()
    {
        return !isRateLimited ? 0 :
            Long.parseLong(bridge.run("tc -s qdisc show dev $1 | sed -n 's/.*(dropped \\([0-9]*\\).*/\\1/p'", port));
    }

    /**
     * Delays the packets that the host sends. Packets in transit may be lost when the delay starts, changes or ends.
     *
     * @param jitterMs the largest random deviation from the delay. Above 0, it reorders packets.
     * @throws UnsupportedOperationException if this machine cannot delay packets.
     */
    public void delay(final int delayMs, final int jitterMs)
    {
        delay.start(delayMs, jitterMs, false);
    }

    /** Like {@link #delay} without jitter, for the packets that the host receives too. It excludes a rate limit. */
    public void delayBothWays(final int delayMs)
    {
        delay.start(delayMs, 0, true);
    }

    /** Returns the number of bytes that the host has sent, including all headers and the packets that were dropped later. */
    public long sentBytes()
    {
        return Long.parseLong(host.run("awk '$1 == \"eth0:\" { print $10 }' /proc/net/dev"));
    }

    /** Returns the number of IPv4 and IPv6 fragments that the host has created. */
    public long sentFragments()
    {
        return Long.parseLong(host.run("nstat -asz IpFragCreates Ip6FragCreates | awk '{ sum += $2 } END { print sum }'"));
    }

    /** Ends all faults. */
    public void heal()
    {
        if (isDropping)
        {
            bridge.run("nft flush chain netdev $1 out", port);
            isDropping = false;
        }

        delay.stop();
        if (isRateLimited)
        {
            bridge.run("tc qdisc delete dev $1 root", port);
            isRateLimited = false;
        }
    }
}
