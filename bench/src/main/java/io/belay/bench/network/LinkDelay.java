package io.belay.bench.network;

/**
 * Delays the packets that a host sends, or all of its packets. It uses netem if the kernel has that. Otherwise the link passes
 * through VDE's {@code wirefilter}, which runs in user space, and carries no jumbo frames.
 */
final class LinkDelay
{
    /**
     * The path is port, bridge, tap device, hub, wirefilter, tap device, switch. The hub is needed because wirefilter accepts a
     * tap device on its right side only. Both programs read from a FIFO, because they exit at the end of their input.
     */
    private static final String INSERT_WIREFILTER = """
        mkdir -p "/dev/shm/$2/$1"
        cd "/dev/shm/$2/$1"
        echo 4096 >/proc/sys/net/unix/max_dgram_qlen
        ip link add "$1-bridge" up type bridge
        for tap in "$1-left" "$1-right"
        do
            ip tuntap add "$tap" mode tap
            ip link set "$tap" txqueuelen 10000 up
        done
        ip link set "$1-left" master "$1-bridge"
        ip link set "$1-right" master switch
        mkfifo input
        vde_switch --hub --tap "$1-left" --sock "$PWD/hub" <>input >hub.log 2>&1 &
        echo $! >pids
        timeout 60 sh -c 'until [ -S hub/ctl ]; do sleep 0.05; done' || { cat hub.log; exit 1; }
        wirefilter -v "$PWD/hub:tap://$1-right" $3 <>input >wirefilter.log 2>&1 &
        echo $! >>pids
        """;

    private static final String REMOVE_WIREFILTER = """
        ip link set "$1" master switch
        kill -KILL $(cat "/dev/shm/$2/$1/pids")
        for device in bridge left right; do ip link delete "$1-$device"; done
        rm -r "/dev/shm/$2/$1"
        """;

    private final Namespace bridge;
    private final Namespace host;
    private final String port;
    private Runnable removal;

    LinkDelay(final Namespace bridge, final Namespace host, final String port)
    {
        this.bridge = bridge;
        this.host = host;
        this.port = port;
    }

    void start(final int delayMs, final int jitterMs, final boolean isBothWays)
    {
        stop();
        final String netem = " root netem limit 100000 delay " + delayMs + "ms " + jitterMs + "ms";
        if (succeeds(host, "tc qdisc add dev eth0" + netem))
        {
            final Runnable sentRemoval = () -> host.run("tc qdisc delete dev eth0 root");
            removal = sentRemoval;
            if (isBothWays)
            {
                bridge.run("tc qdisc add dev $1" + netem, port);
                removal = () ->
                {
                    sentRemoval.run();
                    bridge.run("tc qdisc delete dev $1 root", port);
                };
            }
        }
        else if (succeeds(bridge, "command -v vde_switch && command -v wirefilter && [ -w /dev/net/tun ]"))
        {
            bridge.run(INSERT_WIREFILTER, port, bridge.scratchName(),
                "--delay " + (isBothWays ? "" : "LR") + delayMs + (0 == jitterMs ? "" : "+" + jitterMs + " --nofifo"));
            EthernetSwitch.awaitForwarding(bridge);
            bridge.run("ip link set $1 master $1-bridge", port);
            removal = () -> bridge.run(REMOVE_WIREFILTER, port, bridge.scratchName());
        }
        else
        {
            throw new UnsupportedOperationException(
                "delaying packets needs a kernel with netem, or /dev/net/tun and the packages vde-switch and vde-wirefilter");
        }
    }

    void stop()
    {
        if (null != removal)
        {
            removal.run();
            removal = null;
        }
    }

    private static boolean succeeds(final Namespace namespace, final String command)
    {
        return namespace.run("{ " + command + "; } >/dev/null 2>&1 || echo failed").isEmpty();
    }
}
