package io.belay.files.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URLEncoder;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Signature Version 4, as S3 wants it. */
record Signer(Credentials credentials, String region, Instant now)
{
    private static final String ALGORITHM = "AWS4-HMAC-SHA256";
    private static final DateTimeFormatter TIME =
        DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /**
     * @param uri     as it is sent: each part encoded once, the query sorted.
     * @param headers with names in small letters.
     * @return all headers to send but Host, which the HTTP client adds.
     */
    Map<String, String> sign(final String method, final URI uri, final Map<String, String> headers, final String payloadHash)
    {
        final String time = TIME.format(now);
        final SortedMap<String, String> signed = new TreeMap<>(headers);
        signed.put("host", uri.getRawAuthority());
        signed.put("x-amz-content-sha256", payloadHash);
        signed.put("x-amz-date", time);
        if (!credentials.token().isEmpty())
        {
            signed.put("x-amz-security-token", credentials.token());
        }

        final StringBuilder lines = new StringBuilder();
        signed.forEach((name, value) -> lines.append(name).append(':').append(value).append('\n'));
        final String names = String.join(";", signed.keySet());
        final String request = String.join(
            "\n", method, uri.getRawPath(), Objects.requireNonNullElse(uri.getRawQuery(), ""), lines, names, payloadHash);
        final String day = time.substring(0, 8);
        final String scope = day + '/' + region + "/s3/aws4_request";
        final String text = String.join("\n", ALGORITHM, time, scope, hex(sha256().digest(request.getBytes(UTF_8))));

        signed.remove("host");
        signed.put("authorization", ALGORITHM + " Credential=" + credentials.id() + '/' + scope + ", SignedHeaders=" + names +
            ", Signature=" + hex(chain("AWS4" + credentials.secret(), day, region, "s3", "aws4_request", text)));

        return signed;
    }

    /** Leaves only what RFC 3986 calls unreserved. */
    static String encode(final String text)
    {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20").replace("*", "%2A").replace("%7E", "~");
    }

    static String hex(final byte[] bytes)
    {
        return HexFormat.of().formatHex(bytes);
    }

    static MessageDigest sha256()
    {
        try
        {
            return MessageDigest.getInstance("SHA-256");
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    /** The HMAC of each text is the key for the next one. */
    private static byte[] chain(final String secret, final String... texts)
    {
        try
        {
            final Mac mac = Mac.getInstance("HmacSHA256");
            byte[] key = secret.getBytes(UTF_8);
            for (final String text : texts)
            {
                mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
                key = mac.doFinal(text.getBytes(UTF_8));
            }

            return key;
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException(ex);
        }
    }
}
