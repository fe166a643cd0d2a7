package io.belay.cli.log;

import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.List;

import io.belay.node.ConfigException;
import io.belay.node.Settings;
import io.belay.node.internal.LogSettings;
import io.belay.support.internal.log.LogEvent;
import io.belay.support.internal.log.Loggers;
import io.belay.support.process.ShutdownHook;
import io.belay.support.text.TerminalText;
import picocli.CommandLine.Model.CommandSpec;

/** Sends the log of a {@code belay} process to standard error. It changes nothing in a program with another main class. */
public final class ProcessLog
{
    private static volatile StandardError installed;

    private ProcessLog()
    {
    }

    /** @param forText standard error, with timestamps if the text format needs them. */
    public static void install(final OutputStream forText)
    {
        final PrintStream text = new PrintStream(forText, true, StandardCharsets.UTF_8);
        installed = new StandardError(System.err, text);
        System.setErr(new PrintStream(installed, true, StandardCharsets.UTF_8));
        Loggers.redirect(new StreamSink(text, LogSettings.DEFAULT));
        new ShutdownHook("belay-log-flush", Loggers::flush).tryRegister();
    }

    /** Applies the environment's settings to the errors that occur before a service has read its configuration. */
    public static void configureFromEnvironment()
    {
        try
        {
            configure(Settings.load(List.of(), System.getenv(), System.getProperties()));
        }
        catch (final ConfigException ignore)
        {
            // The service reports the value when it reads its configuration, unless an option overrides it.
        }
    }

    /**
     * Applies the level and the format of a service, and returns them.
     *
     * @throws ConfigException if either is invalid.
     */
    public static LogSettings configure(final Settings settings)
    {
        final LogSettings chosen = LogSettings.from(settings::choice);
        if (null != installed)
        {
            Loggers.redirect(installed.useAsLog(chosen));
            Loggers.keepThread();
        }

        return chosen;
    }

    /** Returns the logger of a command. Within another program, it prints to the command's own error writer. */
    public static System.Logger of(final CommandSpec command)
    {
        return null != installed ? Loggers.of(command.userObject().getClass()) : Loggers.to((text) ->
        {
            command.commandLine().getErr().println("belay: " + TerminalText.of(text));
            command.commandLine().getErr().flush();
        });
    }

    /** Prints a service's READY line after the messages of its start. Neither the level nor the format applies to it. */
    public static void printReady(final PrintWriter out, final String line)
    {
        Loggers.flush();
        out.println(line);
        out.flush();
    }

    /** Returns the text with which to print an error's stack trace to standard error. In JSON format it is one record. */
    public static String stackTrace(final String heading, final Throwable error)
    {
        return null == installed || !installed.isJson() ? heading + StreamSink.stackTraceOf(error) :
            JsonRecord.of(new LogEvent(System.currentTimeMillis(), Level.ERROR, LogEvent.ROOT, heading + error, error)).line();
    }
}
