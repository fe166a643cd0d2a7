package io.belay.files.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.util.Base64;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/** The proxy specified by one environment variable. An invalid value causes an error only when the proxy is needed. */
final class HttpProxy extends Authenticator
{
    private final String variable;
    private final boolean isSet;
    private final URI uri;
    /**
     * The threads that have already supplied the password for their current request. Java would otherwise retry a rejected
     * password 20 times per request, which can lock the account.
     */
    private final Set<Thread> passwordSent = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /**
     * Parses the value of a proxy variable.
     *
     * @param value {@code [http://][user:password@]host[:port]}, or empty.
     */
    HttpProxy(final String variable, final String value)
    {
        this.variable = variable;
        isSet = !value.isEmpty();
        uri = AwsEnvironment.parse(value.contains("://") ? value : "http://" + value);
    }

    boolean isSet()
    {
        return isSet;
    }

    /** Returns the proxy's address as {@code host:port}. */
    String address()
    {
        final int port = port();

        return uri.getHost() + ':' + port;
    }

    private int port()
    {
        AwsEnvironment.require(
            null != uri && "http".equalsIgnoreCase(uri.getScheme()) && null != uri.getHost() && uri.getPort() <= 0xFFFF,
            variable + " is invalid: write it like http://host:3128 or http://user:password@host:3128, or list the S3 server " +
            "in NO_PROXY");

        return uri.getPort() < 0 ? 80 : uri.getPort();
    }

    HttpURLConnection open(final URI server) throws IOException
    {
        final int port = port();
        final HttpURLConnection connection = (HttpURLConnection)server.toURL()
            .openConnection(new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(uri.getHost(), port)));
        if (null != uri.getUserInfo() && "https".equals(server.getScheme()))
        {
            passwordSent.remove(Thread.currentThread());
            connection.setAuthenticator(this); // A header would be sent through the tunnel to the server.
        }
        else if (null != uri.getUserInfo())
        {
            connection.setRequestProperty(
                "Proxy-Authorization", "Basic " + Base64.getEncoder().encodeToString(uri.getUserInfo().getBytes(UTF_8)));
        }

        return connection;
    }

    @Override
    protected PasswordAuthentication getPasswordAuthentication()
    {
        final String[] parts = uri.getUserInfo().split(":", 2);

        return RequestorType.PROXY == getRequestorType() && passwordSent.add(Thread.currentThread()) ?
            new PasswordAuthentication(parts[0], (parts.length > 1 ? parts[1] : "").toCharArray()) : null;
    }
}
