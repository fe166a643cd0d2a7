package io.belay.files.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.belay.transport.Await;
import software.amazon.awssdk.services.s3.S3Client;

/** A real S3 server: an s3proxy process on loopback that stores its objects on disk and accepts only signed requests. */
public final class S3Proxy implements AutoCloseable
{
    static final String ID = "id-of-the-tests";
    static final String SECRET = "secret/of+the-tests";

    private static final Pattern LISTENING = Pattern.compile("Started .*ServerConnector.*\\{(127\\.0\\.0\\.1:\\d+)}");

    private final AtomicInteger buckets = new AtomicInteger();
    private final Process process;
    private final Thread reaper;
    private URI endpoint;

    private S3Proxy(final Process process)
    {
        this.process = process;
        reaper = new Thread(process::destroyForcibly);
        Runtime.getRuntime().addShutdownHook(reaper);
    }

    /** Starts the server, and waits until it listens. The directory receives its objects, settings and log. */
    public static S3Proxy start(final Path directory)
    {
        try
        {
            final Path settings = configure(directory);
            final Path log = directory.resolve("s3proxy.log");
            final ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
                "-Xmx256m", "-jar", jar().toString(), "--properties", settings.toString());
            builder.environment().keySet().removeIf((name) -> name.contains("LOG_") || name.startsWith("AWS_"));
            final S3Proxy server = new S3Proxy(builder.redirectErrorStream(true).redirectOutput(log.toFile()).start());
            server.awaitPort(log);

            return server;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static Path configure(final Path directory) throws IOException
    {
        final Properties settings = new Properties();
        settings.setProperty("s3proxy.endpoint", "http://127.0.0.1:0");
        settings.setProperty("s3proxy.authorization", "aws-v4");
        settings.setProperty("s3proxy.identity", ID);
        settings.setProperty("s3proxy.credential", SECRET);
        settings.setProperty("jclouds.provider", "filesystem-nio2");
        settings.setProperty("jclouds.identity", "unused");
        settings.setProperty("jclouds.credential", "unused");
        settings.setProperty("jclouds.filesystem.basedir", Files.createDirectories(directory.resolve("buckets")).toString());
        final Path file = directory.resolve("s3proxy.properties");
        try (Writer out = Files.newBufferedWriter(file))
        {
            settings.store(out, null);
        }

        return file;
    }

    /** Finds the s3proxy jar, which Maven copies into this module's build directory. */
    private static Path jar() throws IOException
    {
        final Path classes = Path.of(URI.create(S3Proxy.class.getProtectionDomain().getCodeSource().getLocation().toString()));
        final Path jar =
            Path.of(System.getProperty("test.s3proxy.jar", classes.resolveSibling("s3proxy/s3proxy.jar").toString()));
        if (!Files.exists(jar))
        {
            throw new NoSuchFileException(jar.toString(), null, "run 'mvn process-test-classes -pl engine/files -am'");
        }

        return jar;
    }

    private void awaitPort(final Path log)
    {
        Await.until("s3proxy listens", () -> !process.isAlive() || LISTENING.matcher(text(log)).find(), () -> text(log));
        final Matcher line = LISTENING.matcher(text(log));
        if (!line.find())
        {
            throw new IllegalStateException("s3proxy has exited: " + text(log));
        }

        endpoint = URI.create("http://" + line.group(1));
    }

    private static String text(final Path log)
    {
        try
        {
            return Files.readString(log, ISO_8859_1);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    public URI endpoint()
    {
        return endpoint;
    }

    /** Returns environment variables with the server's endpoint and credentials. */
    public Map<String, String> environment()
    {
        return Map.of(
            "AWS_ACCESS_KEY_ID", ID, "AWS_SECRET_ACCESS_KEY", SECRET, "AWS_SESSION_TOKEN", "", "AWS_REGION", "us-east-1",
            "AWS_ENDPOINT_URL", endpoint.toString(), "AWS_ENDPOINT_URL_S3", endpoint.toString(),
            "AWS_EC2_METADATA_DISABLED", "true", "no_proxy", "*");
    }

    /** Creates an empty bucket, and returns its s3:// URL. */
    public String newBucket()
    {
        final String url = "s3://bucket-" + buckets.incrementAndGet();
        try (S3Client s3 = client())
        {
            s3.createBucket((request) -> request.bucket(url.substring("s3://".length())));
        }

        return url;
    }

    /** Returns an SDK client, for operations that {@link S3Store} does not offer. */
    S3Client client()
    {
        final S3Config config = S3Config.of("s3://any", Map.of(), environment(), Limits.DEFAULT);

        return config.clients().s3(config.credentials()::resolve, true);
    }

    @Override
    public void close()
    {
        process.destroyForcibly().onExit().join();
        Runtime.getRuntime().removeShutdownHook(reaper);
    }
}
