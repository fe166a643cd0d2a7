package io.belay.site;

import io.belay.fanout.Archive;
import io.belay.files.ColdTier;
import io.belay.support.child.ChildProcess;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;

/** An s3proxy process, which stores its objects on disk and accepts only signed requests. */
final class S3Server
{
    static final String LOCATION = "s3://backup/site";
    static final String KEYS = "aws_access_key_id=site\naws_secret_access_key=key-of-the-site-test\n";

    private final Shell shell;
    private ChildProcess process;

    S3Server(final Shell shell) throws IOException
    {
        this.shell = shell;
        Files.createDirectories(directory().resolve("backup"));
        final Properties settings = new Properties();
        settings.putAll(Map.of("s3proxy.endpoint", endpoint(), "s3proxy.authorization", "aws-v4", "s3proxy.identity", "site",
            "s3proxy.credential", "key-of-the-site-test", "jclouds.provider", "filesystem-nio2", "jclouds.identity", "unused",
            "jclouds.credential", "unused", "jclouds.filesystem.basedir", directory().toString()));
        try (OutputStream out = Files.newOutputStream(shell.configFile("s3proxy")))
        {
            settings.store(out, null);
        }
    }

    String endpoint()
    {
        return "http://" + shell.host().address() + ":9000";
    }

    Path directory()
    {
        return shell.home().resolve("buckets");
    }

    /** Returns the backup. It is read from the server's directory, and so also while the server is stopped. */
    Archive archive()
    {
        return ColdTier.archive(directory().resolve("backup/site").toString());
    }

    void start() throws IOException, InterruptedException
    {
        final AtomicBoolean isListening = new AtomicBoolean();
        process = shell.start("s3", shell.installation().java(
            "s3proxy.jar", "org.gaul.s3proxy.Main", "--properties", shell.configFile("s3proxy").toString()),
            (line) -> isListening.compareAndSet(false, line.matches(".*Started .*ServerConnector.*")));
        Wait.require(isListening::get, () -> "the S3 server is not listening: " + process.lastOutput());
    }

    void stop()
    {
        process.close();
    }
}
