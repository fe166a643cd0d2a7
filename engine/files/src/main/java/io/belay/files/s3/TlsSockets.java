package io.belay.files.s3;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** Creates TLS sockets that trust the configured CAs, and that can be closed while a write is blocked. */
final class TlsSockets extends SSLSocketFactory
{
    static final String CA_SOURCES = AwsEnvironment.CA_FILE + " or AWS_CA_BUNDLE";

    /** Without SO_LINGER, closing a TLS socket waits for a blocked write indefinitely. */
    private static final int LINGER_SECONDS = 1;

    private final SSLSocketFactory sockets;

    private TlsSockets(final SSLSocketFactory sockets)
    {
        this.sockets = sockets;
    }

    /** Creates the socket factory. As in the AWS CLI, a CA file replaces the default trust store. */
    static TlsSockets of(final AwsEnvironment environment)
    {
        final String file = AwsEnvironment.first(environment.setting(AwsEnvironment.CA_FILE),
            environment.variable("AWS_CA_BUNDLE"), environment.property("ca_bundle"));
        try
        {
            return new TlsSockets(
                file.isEmpty() ? (SSLSocketFactory)SSLSocketFactory.getDefault() : trusting(environment.path(file)));
        }
        catch (final IOException | GeneralSecurityException ex)
        {
            throw new IllegalArgumentException("cannot read CA certificates from " + file + " (" + ex + "): name a PEM file in " +
                CA_SOURCES);
        }
    }

    private static SSLSocketFactory trusting(final Path file) throws IOException, GeneralSecurityException
    {
        final KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
        authorities.load(null, null);
        try (InputStream in = Files.newInputStream(file))
        {
            for (final Certificate certificate : CertificateFactory.getInstance("X.509").generateCertificates(in))
            {
                authorities.setCertificateEntry("ca" + authorities.size(), certificate);
            }
        }

        if (0 == authorities.size())
        {
            throw new CertificateException("the file has no certificate");
        }

        final TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities);
        final SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);

        return context.getSocketFactory();
    }

    private static Socket closable(final Socket socket) throws IOException
    {
        socket.setSoLinger(true, LINGER_SECONDS);

        return socket;
    }

    @Override
    public Socket createSocket(final Socket plain, final String host, final int port, final boolean isOwner) throws IOException
    {
        return closable(sockets.createSocket(plain, host, port, isOwner));
    }

    @Override
    public Socket createSocket(final String host, final int port) throws IOException
    {
        return closable(sockets.createSocket(host, port));
    }

    @Override
    public Socket createSocket(final InetAddress host, final int port) throws IOException
    {
        return closable(sockets.createSocket(host, port));
    }

    @Override
    public Socket createSocket(final String host, final int port, final InetAddress local, final int localPort) throws IOException
    {
        return closable(sockets.createSocket(host, port, local, localPort));
    }

    @Override
    public Socket createSocket(final InetAddress host, final int port, final InetAddress local, final int localPort)
        throws IOException
    {
        return closable(sockets.createSocket(host, port, local, localPort));
    }

    @Override
    public String[] getDefaultCipherSuites()
    {
        return sockets.getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites()
    {
        return sockets.getSupportedCipherSuites();
    }
}
