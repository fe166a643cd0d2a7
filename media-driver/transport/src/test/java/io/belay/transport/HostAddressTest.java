package io.belay.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostAddressTest
{
    @ParameterizedTest
    @ValueSource(strings = {"", "here", "here:", ":1", "here:0", "here:65536", "a b:1", "::1:1", "here:1|mtu=64", "a=here:1"})
    void shouldRejectMalformedHostAndPort(final String text)
    {
        assertFalse(HostAddress.isEndpoint(text));
        assertFalse(HostAddress.isNumeric(text));
        assertThrows(IllegalArgumentException.class, () -> new HostAddress(text));
    }

    @Test
    void shouldDistinguishIpAddressesFromHostNames()
    {
        assertTrue(HostAddress.isNumeric("10.0.0.7:20125"));
        assertTrue(HostAddress.isNumeric("[fe80::1%eth0]:20125"));
        assertFalse(HostAddress.isNumeric("a.example:20125"));
        assertFalse(HostAddress.isNumeric("999.1:5"));
        assertFalse(HostAddress.isNumeric("10.0.0.256:5"));
        assertTrue(HostAddress.isEndpoint("a.example:20125"));
    }

    @Test
    void shouldResolveIpAddressImmediatelyAndFindLocalAddressForIt() throws IOException
    {
        assertEquals("127.0.0.1:20125", new HostAddress("127.0.0.1:20125").endpoint());
        assertEquals("127.0.0.1", HostAddress.localAddressFor("127.0.0.1:20125"));
    }
}
