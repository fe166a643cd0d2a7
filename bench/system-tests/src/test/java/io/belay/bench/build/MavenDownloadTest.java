package io.belay.bench.build;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.tools.ToolProvider;

import com.sun.net.httpserver.BasicAuthenticator;
import com.sun.net.httpserver.HttpServer;
import io.belay.support.child.Jvm;
import org.apache.commons.codec.digest.DigestUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code scripts/MavenDownload.java} against a local repository that requires a password. */
@Tag("slow")
class MavenDownloadTest
{
    private static final String FILE = "/org/apache/maven/apache-maven/3.1/apache-maven-3.1-bin.zip";

    @TempDir
    private static Path classes;

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<String> logins = new CopyOnWriteArrayList<>();
    private final ProcessBuilder builder = new ProcessBuilder().redirectErrorStream(true);

    @TempDir
    private Path home;
    private HttpServer server;
    private int port;
    private String digest;

    @BeforeAll
    static void compile()
    {
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-Xlint:all", "-Werror",
            "-cp", classes.toString(), "-d", classes.toString(), Repository.root() + "/scripts/MavenDownload.java"));
    }

    @BeforeEach
    void startRepository() throws IOException
    {
        final ByteArrayOutputStream zip = new ByteArrayOutputStream();
        try (ZipOutputStream out = new ZipOutputStream(zip))
        {
            out.putNextEntry(new ZipEntry("apache-maven-3.1/bin/mvn"));
        }

        digest = DigestUtils.sha256Hex(zip.toByteArray());
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", (exchange) ->
        {
            requests.add(exchange.getRequestURI().toString());
            exchange.sendResponseHeaders(200, zip.size());
            zip.writeTo(exchange.getResponseBody());
            exchange.close();
        }).setAuthenticator(new BasicAuthenticator("repository")
        {
            @Override
            public boolean checkCredentials(final String user, final String password)
            {
                logins.add(user);
                return "se$ret".equals(password);
            }
        });
        server.start();
        port = server.getAddress().getPort();
        builder.environment().clear();
        builder.environment().put("TOKEN", "se$ret");
    }

    @AfterEach
    void stopRepository()
    {
        server.stop(0);
    }

    @Test
    void shouldRejectAFileWithAnotherChecksum() throws Exception
    {
        digest = "00";

        assertTrue(download(1, mirror("main", "*"), "").contains("instead of 00"));
    }

    @Test
    void shouldRejectMalformedSettingsInsteadOfBypassingTheirMirror() throws Exception
    {
        assertTrue(download(1, "<mirror>", "").contains("settings.xml is not valid XML"));
    }

    @Test
    void shouldSendAWrongPasswordOnlyOnce() throws Exception
    {
        builder.environment().put("TOKEN", "wrong");

        assertTrue(download(1, mirror("main", "*"), "").contains("401"));
        assertEquals(List.of("alice"), logins);
    }

    @Test
    void shouldIgnoreMirrorsThatAreCommentedOutOrDoNotCoverCentral() throws Exception
    {
        download(0, "<!--" + mirror("old", "central") + "-->" + mirror("other", "*,!central") +
            mirror("http", "external:http:*") + mirror("main", "external:*, !internal"), "");

        assertEquals(List.of("/main" + FILE), requests);
    }

    @Test
    void shouldPreferTheMirrorOfCentralAndUseTheProxy() throws Exception
    {
        download(0, mirror("all", "*") + mirror("main", "central"),
            "<proxies><proxy><host>localhost</host><port>" + port + "</port></proxy></proxies>");

        assertEquals(List.of("http://localhost:" + port + "/main" + FILE), requests);
    }

    @Test
    void shouldPreferTheUrlInTheEnvironment() throws Exception
    {
        builder.environment().put("MVNW_REPOURL", "http://bob:se$ret@localhost:" + port + "/other");

        download(0, mirror("main", "*"), "");

        assertEquals(List.of("/other" + FILE), requests);
        assertEquals(List.of("bob"), logins);
    }

    private String mirror(final String id, final String of)
    {
        return "<mirror><id>" + id + "</id><mirrorOf>" + of + "</mirrorOf><url>\n http://localhost:" + port + "/" + id +
            "/</url></mirror>";
    }

    private String download(final int status, final String mirrors, final String proxies) throws Exception
    {
        Files.writeString(Files.createDirectory(home.resolve(".m2")).resolve("settings.xml"),
            "<settings><servers><server><id>main</id><username>alice</username><password>${env.TOKEN}</password></server>" +
            "</servers><mirrors>" + mirrors + "</mirrors>" + proxies + "</settings>");
        final List<String> command = Jvm.small(classes.toString(), "MavenDownload", "3.1", digest, home + "/maven");
        // The proxy keeps a faulty program from reaching the default site.
        command.addAll(1, List.of("-Duser.home=" + home, "-Dhttps.proxyHost=localhost", "-Dhttps.proxyPort=" + port));
        final Process process = builder.command(command).start();
        final String output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertEquals(status, process.waitFor(), output);
        assertEquals(0 == status, Files.isExecutable(home.resolve("maven/bin/mvn")), output);
        assertFalse(output.contains("se$ret"), output);

        return output;
    }
}
