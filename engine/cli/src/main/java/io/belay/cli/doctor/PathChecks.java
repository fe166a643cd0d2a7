package io.belay.cli.doctor;

import static io.belay.transport.internal.PathProbe.Result.PASSED;
import static io.belay.transport.internal.PathProbe.Result.UNKNOWN;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.belay.cli.doctor.Network.PathTarget;
import io.belay.driver.Check;
import io.belay.driver.DriverRefusedException;
import io.belay.driver.LinkConfig;
import io.belay.transport.internal.DatagramSize;
import io.belay.transport.internal.IpFragments;
import io.belay.transport.internal.PathProbe;

/** Checks that the paths from this machine to nodes and coordinators carry full datagrams, without fragmenting them. */
record PathChecks(SystemFiles files, Network network, LinkConfig link)
{
    private static final String PATH = "path MTU";
    private static final String FRAGMENTS = "IP fragments";
    private static final List<Integer> SMALLER_SIZES =
        List.of(DatagramSize.ETHERNET_BYTES, DatagramSize.ANY_PATH_BYTES, DatagramSize.BYTES_MIN);

    /** Also tests the peers that have not responded to a query, because a narrow path may have dropped the response. */
    List<Check> of(final List<PathTarget> peers)
    {
        if (peers.isEmpty())
        {
            return List.of();
        }

        final long fragmentsBefore = IpFragments.sentCount(files.root());
        final Map<PathTarget, PathProbe.Result> results = probe(peers);
        final Check fragments = fragments(fragmentsBefore, results.values().stream().anyMatch((each) -> UNKNOWN != each));

        return Stream.concat(
            peers.stream().map((peer) -> path(peer, results.getOrDefault(peer, UNKNOWN))
                .withSubject(peer.isNode() ? peer.name() : peer.title())),
            Stream.of(fragments)).toList();
    }

    private Map<PathTarget, PathProbe.Result> probe(final List<PathTarget> peers)
    {
        try
        {
            return network.probePaths(peers, link);
        }
        catch (final DriverRefusedException ex)
        {
            return Map.of(); // The checks of the media driver or the secret file report the cause.
        }
    }

    private Check path(final PathTarget peer, final PathProbe.Result result)
    {
        final String expected = peer.datagramBytes() + " bytes pass";

        return switch (result)
        {
            case PASSED -> Check.of(PATH, expected, expected);
            case UNKNOWN -> Check.unknown(PATH, expected, "the test needs a response from " + peer.title());
            case DROPS_LARGE -> Check.of(PATH, "only small ones pass", expected)
                .failure(PathProbe.describeDrop(peer.title(), peer.datagramBytes()), remedy(peer));
        };
    }

    private String remedy(final PathTarget peer)
    {
        return "correct the MTU of the interfaces and tunnels on the path" + SMALLER_SIZES.stream()
            .filter((bytes) -> peer.isNode() && bytes < peer.datagramBytes())
            .filter((bytes) -> probe(List.of(peer.withSize(bytes))).containsValue(PASSED))
            .findFirst().map((bytes) -> ", or set belay.wal.mtu=" + bytes + ", which passes").orElse("");
    }

    private Check fragments(final long countBefore, final boolean hasSent)
    {
        final String expected = "none";
        if (!hasSent || countBefore < 0)
        {
            return Check.unknown(FRAGMENTS, expected, hasSent ? "/proc/net/snmp cannot be read" : "no path could be tested");
        }

        final long count = IpFragments.sentCount(files.root()) - countBefore;

        return 0 == count ? Check.of(FRAGMENTS, expected, expected) : Check.of(FRAGMENTS, count + " sent", expected).warning(
            "this machine sent IP fragments during the test; with fragments, a little packet loss can stop appends for " +
            "many seconds",
            "lower belay.wal.mtu, unless another program sent the fragments; " + DatagramSize.ANY_PATH_BYTES +
            " fits the common tunnels. Coordinators need a network MTU of 1280");
    }
}
