package io.belay.support.process;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Map;

/**
 * Notifies systemd that this process is ready, for units with {@code Type=notify}. Units ordered after the media driver, for
 * example, then start only when the driver is usable.
 */
public final class ServiceManager
{
    private ServiceManager()
    {
    }

    /**
     * Reports that this process is ready. Does nothing unless {@code NOTIFY_SOCKET} is set.
     *
     * @param environment the environment variables of this process.
     * @param err         receives a warning if the notification cannot be sent.
     */
    public static void notifyReady(final Map<String, String> environment, final PrintWriter err)
    {
        if (!environment.containsKey("NOTIFY_SOCKET"))
        {
            return;
        }

        try
        {
            // The notification is a datagram on a Unix domain socket, which Java cannot send.
            new ProcessBuilder("systemd-notify", "--ready").inheritIO().start();
        }
        catch (final IOException ex)
        {
            err.println("belay: WARNING cannot notify the service manager that this process is ready: " + ex.getMessage());
            err.flush();
        }
    }
}
