package io.belay.system;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.aeron.cluster.ConsensusModule;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.belay.driver.SecretFile;
import io.belay.fixture.Child;
import io.belay.node.runtime.NodeStreams;
import io.belay.transport.RemoteNode;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Captures the packets of an {@link AllStreamsWorkload}, in a network namespace where nothing else runs. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class PacketCaptureTest
{
    /** Java has no packet sockets. Runs a command, and writes each UDP payload with its length into a file. */
    private static final String TAP = """
        use POSIX ':sys_wait_h';
        system('ip link set lo gso_max_segs 1 up') == 0 or die 'cannot make loopback split batches of datagrams';
        socket(my $tap, 17, 2, unpack('S', pack('n', 0x800))) or die $!;
        setsockopt($tap, 1, 8, 1 << 24);
        open(my $out, '>:raw', shift) or die $!;
        my $child = fork || exec qw(setpriv --pdeathsig KILL), @ARGV;
        while (1)
        {
            vec(my $ready = '', fileno $tap, 1) = 1;
            unless (select($ready, undef, undef, 0.1) > 0) { waitpid($child, WNOHANG) ? last : next }
            recv($tap, my $packet, 1 << 16, 0);
            my ($protocol, $port) = unpack('x9 C x12 n', $packet);
            print $out pack('N/a*', substr($packet, 28)) if 17 == $protocol && 53 != $port;
        }
        exit($? ? 1 : 0);
        """;

    @TempDir
    private Path directory;

    private Child tap(final List<String> command)
    {
        final List<String> tapped = new ArrayList<>(List.of("unshare", "-rn", "perl", "-e", TAP, "" + directory.resolve("tap")));
        tapped.addAll(command);

        return Child.start(new ProcessBuilder(tapped).redirectErrorStream(true));
    }

    private List<ByteBuffer> datagramsOf(final String... arguments) throws IOException
    {
        try (Child probe = tap(List.of("true")))
        {
            Assumptions.assumeTrue(0 == probe.awaitExit(), () -> "no tap in a network namespace here: " + probe.output());
        }

        final List<String> command = Child.java(AllStreamsWorkload.class.getName(), directory.toString()).command();
        command.addAll(List.of(arguments));
        try (Child day = tap(command))
        {
            assertEquals(0, day.awaitExit(), day::output);
        }

        final ByteBuffer all = ByteBuffer.wrap(Files.readAllBytes(directory.resolve("tap")));
        final List<ByteBuffer> datagrams = new ArrayList<>();
        while (all.hasRemaining())
        {
            final int length = all.getInt();
            datagrams.add(all.slice(all.position(), length).order(LITTLE_ENDIAN));
            all.position(all.position() + length);
        }

        return datagrams;
    }

    private static boolean hasMark(final ByteBuffer datagram)
    {
        return ISO_8859_1.decode(datagram.duplicate()).toString().contains(AllStreamsWorkload.MARK);
    }

    /** Shows that the capture can find plaintext, and that the workload uses every stream. */
    @Test
    void shouldCaptureEachStreamAndItsFramesOnPlaintextLinks() throws IOException
    {
        final Map<Integer, Boolean> isMarkedByStream = datagramsOf("frugal", "false").stream()
            .filter((datagram) -> HeaderFlyweight.HDR_TYPE_DATA == datagram.getShort(HeaderFlyweight.TYPE_FIELD_OFFSET))
            .collect(Collectors.toMap(
                (datagram) -> datagram.getInt(DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET), PacketCaptureTest::hasMark,
                Boolean::logicalOr));

        assertTrue(isMarkedByStream.keySet().containsAll(List.of(
            NodeStreams.WAL_STREAM_ID, NodeStreams.ACK_STREAM_ID, NodeStreams.PEER_STREAM_ID, NodeStreams.SNAPSHOT_STREAM_ID,
            RemoteNode.REQUEST_STREAM_ID, RemoteNode.RESPONSE_STREAM_ID, ConsensusModule.Configuration.LOG_STREAM_ID_DEFAULT,
            ConsensusModule.Configuration.CONSENSUS_STREAM_ID_DEFAULT)), isMarkedByStream::toString);
        assertEquals(4, Collections.frequency(isMarkedByStream.values(), true), "requests, WAL, snapshots, reader");
    }

    @ParameterizedTest
    @CsvSource({"frugal,false", "frugal,true", "dev,false", "throughput,false", "low-latency,false"})
    void shouldCaptureNoFramesOrPlaintextOnEncryptedLinks(final String profile, final String isEmbedded) throws IOException
    {
        final List<ByteBuffer> datagrams = datagramsOf(profile, isEmbedded, SecretFile.newSecret());

        assertTrue(datagrams.size() > 100, () -> "only " + datagrams.size());
        assertEquals(0, datagrams.stream().filter(PacketCaptureTest::hasMark).count());
        assertEquals(Set.of((byte)0x81),
            datagrams.stream().map((each) -> each.get(HeaderFlyweight.VERSION_FIELD_OFFSET)).collect(Collectors.toSet()));
    }
}
