package io.belay.redis;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A new self-signed certificate and its private key, in PEM files, and the context of a client that trusts only it. */
record TestCertificate(Path certificate, Path key, SSLContext clientContext)
{
    private static final String PASSWORD = "password";
    /** The random search for the primes of keytool's default, 3,072 bits, can take ten seconds of CPU time. */
    private static final String RSA_BITS = "2048";

    static TestCertificate create(final Path directory, final String algorithm)
        throws IOException, InterruptedException, GeneralSecurityException
    {
        return create(directory, algorithm, 1);
    }

    /** The certificate is valid for 90 days. */
    static TestCertificate create(final Path directory, final String algorithm, final int ageDays)
        throws IOException, InterruptedException, GeneralSecurityException
    {
        final Path file = directory.resolve(algorithm + ".p12");
        final List<String> command = new ArrayList<>(List.of(
            Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
            "-J-Dkeystore.pkcs12.keyPbeIterationCount=1", "-J-Dkeystore.pkcs12.macIterationCount=1",
            "-J-Dkeystore.pkcs12.certPbeIterationCount=1", "-genkeypair", "-keyalg", algorithm, "-alias", "gateway",
            "-startdate", "-" + ageDays + "d", "-validity", "90",
            "-dname", "CN=" + algorithm, "-keystore", file.toString(), "-storepass", PASSWORD));
        // The C2 compiler shortens the slowest searches for primes, which an elliptic curve key does not need.
        command.addAll("RSA".equals(algorithm) ? List.of("-keysize", RSA_BITS) : List.of("-J-XX:TieredStopAtLevel=1"));
        Programs.run(directory, command, "");
        final KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        final TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        final SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);

        return new TestCertificate(
            pem(directory.resolve(algorithm + ".crt"), "CERTIFICATE", store.getCertificate("gateway").getEncoded()),
            pem(directory.resolve(algorithm + ".key"), "PRIVATE KEY",
                store.getKey("gateway", PASSWORD.toCharArray()).getEncoded()),
            context);
    }

    private static Path pem(final Path file, final String label, final byte[] bytes) throws IOException
    {
        final String lines = Base64.getMimeEncoder(64, "\n".getBytes(US_ASCII)).encodeToString(bytes);

        return AccessTest.replace(file, "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n");
    }
}
