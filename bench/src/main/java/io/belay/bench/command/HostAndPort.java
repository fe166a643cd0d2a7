package io.belay.bench.command;

import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts {@code HOST:PORT} on the command line. */
final class HostAndPort implements ITypeConverter<InetSocketAddress>
{
    private static final Pattern FORM = Pattern.compile("(.+):(\\d{1,5})");

    @Override
    public InetSocketAddress convert(final String text)
    {
        final Matcher parts = FORM.matcher(text);
        final int port = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
        if (port < 1 || port > 0xFFFF)
        {
            throw new TypeConversionException("'" + text + "' is not HOST:PORT with a port from 1 to 65535");
        }

        final InetSocketAddress address = new InetSocketAddress(parts.group(1), port);
        if (address.isUnresolved())
        {
            throw new TypeConversionException("cannot resolve the host in '" + text + "'");
        }

        return address;
    }
}
