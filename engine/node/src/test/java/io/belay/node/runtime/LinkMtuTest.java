package io.belay.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.ChannelUri;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverProfile;
import io.belay.node.ConfigText;
import io.belay.node.NodeConfig;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkMtuTest
{
    @ParameterizedTest
    @CsvSource({
        "belay.wal.mtu,8192,8192",
        "belay.wal.mtu,1408,1408",
        "belay.wal.mtu.loopback,20010,20000",
        "belay.wal.term.length,128k,16384",
        "aeron.socket.so_sndbuf,16k,8192",
        "aeron.socket.so_rcvbuf,212992,26624",
        "aeron.rcv.initial.window.length,100000,12480",
        "aeron.rcv.initial.window.length,'',8192",
        "aeron.publication.term.window.length,32k,8192",
        "belay.node.beta.endpoint,[::1]:9002,65440"})
    void shouldRaiseOnlyTheDefaultOverLoopbackAndWithinTheBuffers(final String key, final String value, final int expected)
    {
        final NodeConfig config = new ConfigText().with("belay.frame.length.max", "4k").with(key, value).read();

        assertEquals(expected, LinkMtu.of(config, DriverConfig.of(DriverProfile.FRUGAL).with(key, value, "test")));
    }

    @ParameterizedTest
    @CsvSource({
        "belay.node.beta.endpoint,[::1]:9002,8192",
        "belay.wal.mtu,1408,1408",
        "belay.wal.mtu,16384,16384",
        "belay.wal.mtu.loopback,4100,4096"})
    void shouldRaiseOnlyTheDefaultOverLoopbackWithASharedDriver(final String key, final String value, final int expected)
    {
        assertEquals(expected, LinkMtu.of(new ConfigText().with(key, value).read()));
    }

    @ParameterizedTest
    @CsvSource({"1408,1408", "32768,32k", "65440,32k"})
    void shouldKeepTheRepairStreamWithinWhatItsTermAllows(final String configured, final String expected)
    {
        final NodeConfig config = new ConfigText().with("belay.wal.mtu", configured).read();

        assertEquals(expected, ChannelUri.parse(NodeStreams.repairChannel("127.0.0.1:9002", config)).get("mtu"));
    }

    /** The size is configured, because its default depends on the interfaces of the machine. */
    @ParameterizedTest
    @CsvSource({"192.0.2.8:9002,1408", "[2001:db8::8]:9002,1408", "192.0.2.8:9002,1024", "192.0.2.8:9002,8192"})
    void shouldNotRaiseOrLowerTheSizeBetweenMachines(final String endpoint, final int bytes)
    {
        final NodeConfig config = new ConfigText().with("belay.node.beta.endpoint", endpoint)
            .with("belay.wal.mtu", Integer.toString(bytes)).with("belay.wal.mtu.loopback", "65440").read();

        assertEquals(bytes, LinkMtu.of(config));
        assertEquals(bytes, LinkMtu.of(config, DriverConfig.of(DriverProfile.FRUGAL)));
    }
}
