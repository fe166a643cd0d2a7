package io.belay.support.process;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Map;

/**
 * The program that started this process and waits until it does its work: systemd, where the unit says {@code Type=notify}.
 * So what is ordered behind a driver finds one.
 */
public final class ServiceManager
{
    private ServiceManager()
    {
    }

    /**
     * Say that this process does its work from now on. Does nothing where nobody waits for that.
     *
     * @param environment of this process.
     * @param err         for the reason when it cannot be said.
     */
    public static void tellReady(final Map<String, String> environment, final PrintWriter err)
    {
        if (!environment.containsKey("NOTIFY_SOCKET"))
        {
            return;
        }

        try
        {
            // It is a datagram to a socket in the file system, which Java cannot send.
            new ProcessBuilder("systemd-notify", "--ready").inheritIO().start();
        }
        catch (final IOException ex)
        {
            err.println("belay: WARNING cannot tell the service manager that this process is ready: " + ex.getMessage());
            err.flush();
        }
    }
}
