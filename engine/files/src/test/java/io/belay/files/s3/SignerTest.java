package io.belay.files.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.Map;

import org.junit.jupiter.api.Test;

import io.belay.files.store.Content;

/** The examples of AWS's page "Signature calculations for the Authorization header: transferring payload in a single chunk". */
class SignerTest
{
    private static final String BUCKET = "https://examplebucket.s3.amazonaws.com/";
    private static final String ID = "AKIAIOSFODNN7EXAMPLE";
    private static final String SECRET = "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY";

    private static Map<String, String> sign(final Request request, final String token)
    {
        final URI uri = URI.create(BUCKET + Signer.encode(request.key()) + request.encodedQuery());

        return new Signer(new Credentials(ID, SECRET, token), "us-east-1", Instant.parse("2013-05-24T00:00:00Z"))
            .sign(request.method(), uri, request.headers(), request.payload().hash());
    }

    private static void assertSigned(final Request request, final String headers, final String signature)
    {
        assertEquals("AWS4-HMAC-SHA256 Credential=" + ID + "/20130524/us-east-1/s3/aws4_request, SignedHeaders=" + headers +
            ", Signature=" + signature, sign(request, "").get("authorization"));
    }

    @Test
    void shouldSignTheExampleOfARange()
    {
        assertSigned(Request.range("test.txt", 0, "9"), "host;range;x-amz-content-sha256;x-amz-date",
            "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41");
    }

    @Test
    void shouldSignTheExampleOfAPut() throws IOException
    {
        final Payload payload = Payload.of(Content.of("Welcome to Amazon S3.".getBytes(UTF_8)), 0, 21);
        final Map<String, String> headers =
            Map.of("date", "Fri, 24 May 2013 00:00:00 GMT", "x-amz-storage-class", "REDUCED_REDUNDANCY");

        assertSigned(new Request("PUT", "test$file.text", Map.of(), headers, payload),
            "date;host;x-amz-content-sha256;x-amz-date;x-amz-storage-class",
            "98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd");
    }

    @Test
    void shouldSignTheExamplesWithAQuery()
    {
        assertSigned(Request.of("GET", "", Map.of("lifecycle", "")), "host;x-amz-content-sha256;x-amz-date",
            "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543");
        assertSigned(Request.of("GET", "", Map.of("prefix", "J", "max-keys", "2")), "host;x-amz-content-sha256;x-amz-date",
            "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7");
    }

    @Test
    void shouldSignTheTokenOfASession()
    {
        final Map<String, String> headers = sign(Request.of("GET", "a", Map.of()), "token");

        assertEquals("token", headers.get("x-amz-security-token"));
        assertTrue(headers.get("authorization").contains(";x-amz-date;x-amz-security-token,"));
    }

    @Test
    void shouldEncodeAllButWhatIsUnreserved()
    {
        assertEquals("aZ0-._~%20%2B%2A%25%2F%C3%A9", Signer.encode("aZ0-._~ +*%/\u00e9"));
    }
}
