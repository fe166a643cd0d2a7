package io.belay.support.internal.log;

import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static java.lang.System.Logger.Level.WARNING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

class LoggersTest
{
    private final Logger framework = Logger.getLogger(LoggersTest.class.getName());
    private final BlockingQueue<LogRecord> received = new LinkedBlockingQueue<>();

    @BeforeEach
    void listen()
    {
        framework.setLevel(Level.INFO);
        framework.setFilter((record) -> !received.add(record));
    }

    /** robaho/httpserver#33, quarkusio/quarkus#44540, apache/artemis#2808. */
    @Test
    void shouldPassBracesAndQuotesToTheFrameworkUnchanged() throws InterruptedException
    {
        Loggers.prefixed("WARNING ", Loggers.of(LoggersTest.class)).log(WARNING, "market '{0}' isn't {open %s");

        final LogRecord record = received.take();
        assertEquals(Level.WARNING, record.getLevel());
        assertEquals("market '{0}' isn't {open %s", new SimpleFormatter().formatMessage(record));
    }

    @Test
    void shouldLogBackgroundErrorsOnlyOnceTheFrameworkAsksForThem() throws InterruptedException
    {
        final IOException wanted = new IOException();
        Loggers.debugHandler(LoggersTest.class).onError(new IOException("unwanted"));
        framework.setLevel(Level.FINE);
        Loggers.debugHandler(LoggersTest.class).onError(wanted);

        assertSame(wanted, received.take().getThrown());
    }
}
