package io.belay.redis.access;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Builds a server's TLS context from a certificate chain and a private key in PEM files. */
public final class PemFiles
{
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*+)-----END \\1-----");
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

    private PemFiles()
    {
    }

    /**
     * Parses the files. The key may have the form PKCS #8, PKCS #1 (RSA) or SEC 1 (EC), and must not be encrypted.
     *
     * @throws IllegalArgumentException if a file is invalid, or the key does not belong to the first certificate.
     */
    public static ServerCertificate parse(
        final Path certificateFile, final byte[] certificates, final Path keyFile, final byte[] key)
    {
        final Certificate[] chain = chain(certificateFile, certificates);
        try
        {
            final PrivateKey privateKey = privateKey(keyFile, key, chain[0].getPublicKey());
            if (!isPair(privateKey, chain[0].getPublicKey()))
            {
                throw new GeneralSecurityException("it belongs to another certificate");
            }

            final char[] noPassword = {};
            final KeyStore keyStore = KeyStore.getInstance("PKCS12");
            keyStore.load(null, null);
            keyStore.setKeyEntry("server", privateKey, noPassword, chain);
            final KeyManagerFactory keyManagers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keyManagers.init(keyStore, noPassword);
            final SSLContext context = SSLContext.getInstance("TLS");
            context.init(keyManagers.getKeyManagers(), null, null);

            // Only the first certificate counts, because a chain may include expired ones that clients do not need.
            final X509Certificate own = (X509Certificate)chain[0];
            return new ServerCertificate(certificateFile, context, own.getNotBefore().toInstant(), own.getNotAfter().toInstant());
        }
        catch (final InvalidKeySpecException ex)
        {
            throw new IllegalArgumentException(keyFile + " has no valid " + chain[0].getPublicKey().getAlgorithm() +
                " key, which the certificate in " + certificateFile + " needs", ex);
        }
        catch (final GeneralSecurityException | IOException ex)
        {
            throw new IllegalArgumentException(
                "the key in " + keyFile + " does not suit the certificate in " + certificateFile + ": " + ex.getMessage(), ex);
        }
    }

    private static Certificate[] chain(final Path file, final byte[] content)
    {
        final List<Certificate> chain = new ArrayList<>();
        final Matcher block = BLOCK.matcher(WatchedFiles.text(content));
        try
        {
            final CertificateFactory factory = CertificateFactory.getInstance("X.509");
            while (block.find())
            {
                if ("CERTIFICATE".equals(block.group(1)))
                {
                    chain.add(factory.generateCertificate(new ByteArrayInputStream(der(file, block))));
                }
            }
        }
        catch (final CertificateException ex)
        {
            throw new IllegalArgumentException(file + " has an invalid certificate: " + ex.getMessage(), ex);
        }

        if (chain.isEmpty())
        {
            throw new IllegalArgumentException(file + " has no certificate in PEM form (-----BEGIN CERTIFICATE-----)");
        }

        return chain.toArray(new Certificate[0]);
    }

    private static byte[] der(final Path file, final Matcher block)
    {
        try
        {
            return Base64.getMimeDecoder().decode(block.group(2));
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalArgumentException(file + " has invalid Base64 in its block " + block.group(1), ex);
        }
    }

    private static PrivateKey privateKey(final Path file, final byte[] content, final PublicKey publicKey)
        throws GeneralSecurityException
        {
        final Matcher block = BLOCK.matcher(WatchedFiles.text(content));
        while (block.find())
        {
            final byte[] encoded = switch (block.group(1))
            {
                case "PRIVATE KEY" -> der(file, block);
                case "RSA PRIVATE KEY", "EC PRIVATE KEY" ->
                    element(SEQUENCE, VERSION_0, algorithmOf(publicKey), element(OCTET_STRING, der(file, block)));
                default -> null;
            };
            if (null != encoded)
            {
                return KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(encoded));
            }
        }

        throw new IllegalArgumentException(
            file + " has no unencrypted private key in PEM form: 'openssl pkey -in OLD -out NEW' decrypts or converts a key");
    }

    /** Returns the algorithm identifier, which is the first element of an encoded public key. */
    private static byte[] algorithmOf(final PublicKey key)
    {
        final byte[] encoded = key.getEncoded();
        final int start = encoded[1] < 0 ? 2 + (encoded[1] & 0x7F) : 2;
        return Arrays.copyOfRange(encoded, start, start + 2 + (encoded[start + 1] & 0x7F));
    }

    /** Encodes an element in DER. */
    private static byte[] element(final int tag, final byte[]... parts)
    {
        final ByteArrayOutputStream content = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(content::writeBytes);
        final int length = content.size();
        final ByteArrayOutputStream element = new ByteArrayOutputStream();
        element.write(tag);
        final int lengthBytes = length < 0x80 ? 0 : length < 0x100 ? 1 : 2;
        element.write(0 == lengthBytes ? length : 0x80 | lengthBytes);
        for (int i = lengthBytes - 1; i >= 0; i--)
        {
            element.write(length >> (Byte.SIZE * i));
        }

        element.writeBytes(content.toByteArray());
        return element.toByteArray();
    }

    /** A wrong key would otherwise show only as failed handshakes, also while a renewal has replaced one file of the two. */
    private static boolean isPair(final PrivateKey privateKey, final PublicKey publicKey) throws GeneralSecurityException
    {
        final Signature signature = Signature.getInstance(switch (publicKey.getAlgorithm())
        {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> publicKey.getAlgorithm();
        });
        signature.initSign(privateKey);
        signature.update(VERSION_0);
        final byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update(VERSION_0);
        return signature.verify(signed);
    }
}
