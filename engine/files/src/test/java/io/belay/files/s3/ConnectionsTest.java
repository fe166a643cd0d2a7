package io.belay.files.s3;

import static io.belay.files.s3.FaultRig.assertFails;
import static io.belay.files.s3.FaultRig.assertRefused;
import static io.belay.files.s3.FaultRig.assertUnavailable;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.Authenticator.RequestorType;
import java.net.InetAddress;
import java.net.PasswordAuthentication;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ConnectionsTest
{
    private static final String PASSWORD = "password";
    private static final String LISTING = "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>";

    @TempDir
    private static Path directory;
    private static SSLContext tls;
    private static String ca;

    private final Map<String, String> settings = new HashMap<>();
    private Map<String, String> environment;
    private FakeAws aws;
    private FaultyProxy proxy;

    @BeforeAll
    static void createCertificate() throws Exception
    {
        final Path file = directory.resolve("server.p12");
        assertEquals(0, new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
            "-J-XX:TieredStopAtLevel=1", "-genkeypair", "-alias", "s3", "-keyalg", "EC", "-dname", "CN=s3",
            "-ext", "san=ip:127.0.0.1", "-keystore", file.toString(), "-storepass", PASSWORD).start().waitFor());
        final KeyStore keys = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        final KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys, PASSWORD.toCharArray());
        tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), null, null);
        ca = Files.writeString(directory.resolve("ca.pem"), "# The firm's CA\n-----BEGIN CERTIFICATE-----\n" +
            Base64.getMimeEncoder().encodeToString(keys.getCertificate("s3").getEncoded()) + "\n-----END CERTIFICATE-----\n")
            .toString();
    }

    @BeforeEach
    void start() throws IOException
    {
        aws = new FakeAws(tls);
        proxy = new FaultyProxy(URI.create(aws.endpoint()));
        environment = aws.environment();
        environment.putAll(Map.of("AWS_ACCESS_KEY_ID", "ID", "AWS_SECRET_ACCESS_KEY", "secret"));
    }

    @AfterEach
    void stop() throws IOException
    {
        proxy.close();
        aws.close();
    }

    private S3Config config(final long stallMs)
    {
        return S3Config.of("s3://cold", settings, environment, new Limits(1, stallMs, Long.MAX_VALUE, 1000));
    }

    private void list() throws IOException
    {
        try (S3Store store = new S3Store(config(Limits.DEFAULT.stallMs())))
        {
            store.init();
        }
    }

    @Test
    void shouldRefuseAnUntrustedCertificateAndSayHowToTrustIt() throws IOException
    {
        assertRefused("belay.files.s3.ca.file or AWS_CA_BUNDLE", this::list);

        environment.put("AWS_CA_BUNDLE", ca);
        settings.put(AwsEnvironment.ENDPOINT, "https://localhost:" + aws.port());
        assertRefused("check its host name", this::list);
        assertEquals(List.of(), aws.signers());

        settings.put(AwsEnvironment.CA_FILE, Files.writeString(directory.resolve("empty.pem"), "").toString());
        assertThrows(IllegalArgumentException.class, this::list);
    }

    @Test
    void shouldUseTheCaAndTheProxyForStsToo() throws IOException
    {
        environment = aws.environment();
        environment.putAll(Map.of("AWS_CA_BUNDLE", ca, "https_proxy", proxy.endpoint(), "AWS_ROLE_ARN", "arn:aws:iam::0:role/r",
            "AWS_WEB_IDENTITY_TOKEN_FILE", Files.writeString(directory.resolve("token"), "token").toString()));
        proxy.plan("CONNECT", FaultyProxy.answer(502, "", ""));
        proxy.plan("CONNECT", FaultyProxy.Call::tunnel, FaultyProxy.Call::tunnel);
        list();

        assertEquals(List.of("sts:", "s3:ROLE1"), aws.signers());
        assertTrue(proxy.heads("CONNECT 127.0.0.1:" + aws.port()).size() >= 2);
    }

    @Test
    void shouldNameAProxyThatFailsButNotItsPassword()
    {
        settings.put(AwsEnvironment.CA_FILE, ca);
        environment.put("HTTPS_PROXY", "socks5://user:" + S3Proxy.ID + "@127.0.0.1:1");
        assertFails("HTTPS_PROXY is invalid", this::list);

        final String address = proxy.endpoint().substring("http://".length());
        environment.put("HTTPS_PROXY", "user:" + S3Proxy.ID + '@' + address);
        for (int i = 0; i < 4; i++)
        {
            proxy.plan("CONNECT", FaultyProxy.answer(403, "", ""));
        }

        assertUnavailable("through the proxy " + address, this::list);
    }

    @Test
    void shouldOfferTheProxyPasswordOncePerRequestAndOnlyToTheProxy() throws IOException
    {
        final HttpProxy https = new HttpProxy("HTTPS_PROXY", proxy.endpoint().replace("//", "//a:b%40c@"));
        final Function<RequestorType, PasswordAuthentication> ask =
            (type) -> https.requestPasswordAuthenticationInstance(null, null, 0, "http", "", "basic", null, type);
        for (int i = 0; i < 2; i++)
        {
            https.open(URI.create(aws.endpoint()));
            assertNull(ask.apply(RequestorType.SERVER));
            assertEquals("b@c", new String(ask.apply(RequestorType.PROXY).getPassword()));
            assertNull(ask.apply(RequestorType.PROXY));
        }

        environment.put("HTTPS_PROXY", proxy.endpoint());
        proxy.plan("CONNECT", FaultyProxy.answer(407, "Proxy-Authenticate: Basic realm=\"firm\"\r\n", ""));
        assertRefused("check the user and password in HTTPS_PROXY", this::list);
    }

    @Test
    void shouldBypassTheProxyForTheHostsInNoProxy() throws IOException
    {
        settings.put(AwsEnvironment.CA_FILE, ca);
        environment.putAll(Map.of("HTTPS_PROXY", proxy.endpoint(), "NO_PROXY", "other, 127.0.0.1"));
        list();
        assertEquals(List.of(), proxy.heads(""));

        environment.put("NO_PROXY", ".a.test,b.test, c.test:9000");
        final SdkClients clients = config(1).clients();
        final List<String> direct = List.of("a.test", "s3.a.test", "s3.B.test", "c.test:9000");
        assertEquals(direct, direct.stream().map((host) -> clients.route(URI.create("https://" + host))).toList());
        for (final String host : List.of("ab.test", "c.test", "a.test.other"))
        {
            assertTrue(clients.route(URI.create("https://" + host)).contains("proxy"), host);
        }
    }

    @Test
    void shouldSendAVirtualHostedRequestThroughAPlainProxyWithItsPassword() throws IOException
    {
        final String host = "localhost:" + aws.port();
        settings.putAll(Map.of(AwsEnvironment.ENDPOINT, "http://" + host, AwsEnvironment.ADDRESSING, "virtual"));
        environment.putAll(Map.of("HTTP_PROXY", proxy.endpoint().replace("//", "//a:b%40c@"), "AWS_CA_BUNDLE", "unused"));
        proxy.plan("", FaultyProxy.answer(200, "", LISTING));
        list();

        assertTrue(proxy.heads("GET http://cold." + host + "/?\\?").get(0).contains("Proxy-Authorization: Basic YTpiQGM=\r"));
    }

    /** HttpURLConnection has no write timeout, and closing a TLS socket normally waits for the blocked write. */
    @Test
    @Tag("slow")
    void shouldTimeOutWhenATlsServerStopsReading() throws Exception
    {
        try (ServerSocket listener = tls.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress()))
        {
            final FutureTask<SSLSocket> accepted = new FutureTask<>(() ->
            {
                final SSLSocket socket = (SSLSocket)listener.accept();
                socket.startHandshake();

                return socket;
            });
            new Thread(accepted).start();
            settings.putAll(
                Map.of(AwsEnvironment.ENDPOINT, "https://127.0.0.1:" + listener.getLocalPort(), AwsEnvironment.CA_FILE, ca));
            final S3Config config = config(2 * FaultRig.SHORT_STALL_MS);
            try (S3Client s3 = config.clients().s3(config.credentials()::resolve, true))
            {
                final SdkException failure = assertThrows(SdkException.class,
                    () -> s3.putObject((request) -> request.bucket("cold").key("a"), RequestBody.fromBytes(new byte[32 << 20])));

                assertTrue(failure.getMessage().contains("no progress for 2000 ms"), failure::getMessage);
            }

            accepted.get().close();
        }
    }
}
