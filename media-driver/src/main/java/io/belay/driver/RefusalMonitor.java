package io.belay.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

import io.belay.driver.seal.Refusal;
import io.belay.support.api.Internal;

/**
 * Reports when a driver is persistently rejecting datagrams, and when that has stopped. A rejected peer retries many times a
 * second and is therefore reported, whereas a single stray datagram is only counted.
 */
@Internal
public final class RefusalMonitor
{
    static final int SECONDS_TO_BEGIN = 2;
    static final int SECONDS_TO_END = 10;

    private final List<Cause> causes = new ArrayList<>();
    private final ToLongFunction<Refusal> counts;
    private final Listener listener;

    /** Is notified once when a problem begins and once when it ends. */
    public interface Listener
    {
        /**
         * Called when a problem begins.
         *
         * @param problem a description of the problem and its remedy.
         */
        void onProblem(String problem);

        /**
         * Called when a problem has ended.
         *
         * @param problem the description that was passed to {@link #onProblem}.
         * @param text    a message that the problem has ended.
         */
        void onResolved(String problem, String text);
    }

    private final class Cause
    {
        private final Refusal refusal;
        private final String problem;
        private final String resolvedMessage;
        private long count;
        private boolean isReported;
        /** The number of consecutive seconds that contradict the last reported state. */
        private int seconds;

        Cause(final Refusal refusal, final String description, final String explanation)
        {
            this.refusal = refusal;
            problem = "rejecting datagrams that " + description + ": " + explanation;
            resolvedMessage = "no longer receiving datagrams that " + description;
            count = counts.applyAsLong(refusal);
        }

        void poll()
        {
            final long now = counts.applyAsLong(refusal);
            seconds = (now > count) == isReported ? 0 : seconds + 1;
            count = now;
            if (seconds == (isReported ? SECONDS_TO_END : SECONDS_TO_BEGIN))
            {
                seconds = 0;
                isReported = !isReported;
                if (isReported)
                {
                    listener.onProblem(problem);
                }
                else
                {
                    listener.onResolved(problem, resolvedMessage);
                }
            }
        }
    }

    /**
     * Creates a monitor that starts from the current counts.
     *
     * @param hasSecretFile whether the driver has a secret file.
     * @param counts        returns the driver's number of rejected datagrams for each reason.
     * @param listener      called on the thread that calls {@link #poll()}.
     */
    public RefusalMonitor(final boolean hasSecretFile, final ToLongFunction<Refusal> counts, final Listener listener)
    {
        this.counts = counts;
        this.listener = listener;
        causes.add(hasSecretFile ?
            new Cause(Refusal.FOREIGN, "are encrypted with an unknown secret", "the sender has a different secret file or " +
                LinkConfig.CLUSTER_KEY + ", or was revoked; 'belay link check' shows the ids to compare") :
            new Cause(Refusal.FOREIGN, "cannot be parsed", "the sender may be encrypting, and this media driver has no " +
                LinkConfig.FILE_KEY));
        causes.add(new Cause(Refusal.PLAIN, "are not encrypted", "the sender has no " + LinkConfig.FILE_KEY + ", or is not " +
            "part of the cluster"));
        causes.add(new Cause(Refusal.STALE, "are timestamped more than 5 minutes from this machine's time", "synchronize the " +
            "clocks of both machines; if they agree, old datagrams are being replayed"));
        causes.add(new Cause(Refusal.REPEATED, "are duplicates", "the network or an attacker is replaying them, or the sender " +
            "was resumed from a machine image and its media driver must be restarted, or this machine is so overloaded that " +
            "it reads them seconds late"));
        causes.add(new Cause(Refusal.FORBIDDEN, "exceed the role of their secret", "the media driver's log names the secret; " +
            "correct the client, or its role in the secret file"));
    }

    /** Samples the counts. Must be called once a second. */
    public void poll()
    {
        for (int i = 0; i < causes.size(); i++)
        {
            causes.get(i).poll();
        }
    }
}
