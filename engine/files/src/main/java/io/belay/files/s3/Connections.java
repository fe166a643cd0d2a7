package io.belay.files.s3;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;

import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;

/** Opens HTTP connections to S3 and STS with the configured proxy, trusted CAs and timeouts. */
final class Connections implements UrlConnectionFactory
{
    private static final int CONNECT_TIMEOUT_MS_MAX = 10_000;

    private final AwsEnvironment environment;
    private final List<String> directHosts;
    private final int stallMs;
    private final HttpProxy httpProxy;
    private final HttpProxy httpsProxy;
    private TlsSockets tls;

    Connections(final AwsEnvironment environment, final int stallMs)
    {
        this.environment = environment;
        this.stallMs = stallMs;
        final URI endpoint = environment.endpoint("s3");
        tls = null == endpoint || "https".equals(endpoint.getScheme()) ? TlsSockets.of(environment) : null;
        httpProxy = new HttpProxy("HTTP_PROXY", variable("http_proxy"));
        httpsProxy = new HttpProxy("HTTPS_PROXY", variable("https_proxy"));
        directHosts = Stream.of(variable("no_proxy").toLowerCase(Locale.ROOT).split("[,\\s]+", -1))
            .map((host) -> host.replaceFirst("^\\*?\\.", "")).filter((host) -> !host.isEmpty()).toList();
    }

    private String variable(final String name)
    {
        return environment.variable(name, name.toUpperCase(Locale.ROOT));
    }

    @Override
    public HttpURLConnection createConnection(final URI uri)
    {
        try
        {
            final HttpProxy proxy = proxyFor(uri);
            final HttpURLConnection connection =
                null == proxy ? (HttpURLConnection)uri.toURL().openConnection() : proxy.open(uri);
            if (connection instanceof HttpsURLConnection secure)
            {
                secure.setSSLSocketFactory(tls());
            }

            connection.setConnectTimeout(Math.min(stallMs, CONNECT_TIMEOUT_MS_MAX));
            connection.setReadTimeout(stallMs);
            connection.setUseCaches(false);

            return connection;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /**
     * Returns the TLS socket factory. With a plain HTTP endpoint only STS may need it, so it is created lazily and an unusable CA
     * file is reported only on first use.
     */
    private synchronized TlsSockets tls()
    {
        if (null == tls)
        {
            tls = TlsSockets.of(environment);
        }

        return tls;
    }

    /** Returns the proxy for a URI, or null if the environment specifies none. Java's own proxy properties then apply. */
    private HttpProxy proxyFor(final URI uri)
    {
        final HttpProxy proxy = "https".equals(uri.getScheme()) ? httpsProxy : httpProxy;
        final String host = '.' + uri.getHost().toLowerCase(Locale.ROOT);
        final boolean isDirect = directHosts.stream().anyMatch((direct) ->
            "*".equals(direct) || host.endsWith('.' + direct) || (host + ':' + uri.getPort()).endsWith('.' + direct));

        return isDirect || !proxy.isSet() ? null : proxy;
    }

    /**
     * Describes the server and the proxy, if any, for error messages.
     *
     * @throws IllegalArgumentException if the proxy variable is invalid.
     */
    String route(final URI server)
    {
        final HttpProxy proxy = proxyFor(server);

        return server.getRawAuthority() + (null == proxy ? "" : " through the proxy " + proxy.address());
    }
}
