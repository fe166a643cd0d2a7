package io.belay.redis.command;

import io.belay.redis.resp.Reply;

/** A command that another thread than the network thread executes. It must be completed exactly once, by any thread. */
public final class Job
{
    private final Requester requester;
    private final boolean isResp3;
    private final GatewayRuntime runtime;
    private final long deadlineNs;
    private byte[] reply;
    private String unknownOutcome;
    private boolean hasFailedTemporarily;

    /** @param sinceNs the time from which the timeout counts. */
    public Job(final Requester requester, final boolean isResp3, final GatewayRuntime runtime, final long sinceNs)
    {
        this.requester = requester;
        this.isResp3 = isResp3;
        this.runtime = runtime;
        deadlineNs = sinceNs + runtime.timeoutNs();
    }

    public Requester requester()
    {
        return requester;
    }

    /** Returns the time at which the command stops waiting for an unavailable store or market. */
    public long deadlineNs()
    {
        return deadlineNs;
    }

    /** Returns whether the command should not be started or tried again, because of its timeout or because nobody waits. */
    public boolean isOverdue()
    {
        return requester.isGone() || System.nanoTime() - deadlineNs >= 0;
    }

    public void complete(final Reply result)
    {
        assert null == reply && null == unknownOutcome : "a job completes twice";
        reply = result.encode(isResp3);
        runtime.addUndeliveredBytes(reply.length);
        requester.onCompleted(this);
    }

    /** Completes a command that has certainly changed nothing, and may succeed later. */
    public void failTemporarily(final String reason)
    {
        if (!requester.isGone())
        {
            runtime.add(RedisStatistic.UNAVAILABLE_REPLIES, 1);
            runtime.warn("a command has failed with TRYAGAIN", reason);
        }

        hasFailedTemporarily = true;
        complete(Reply.error("TRYAGAIN " + reason));
    }

    public boolean hasFailedTemporarily()
    {
        return hasFailedTemporarily;
    }

    /** Completes a write that may have taken effect. No reply can say that, so the connection is closed instead. */
    public void abandon(final String reason)
    {
        assert null == reply && null == unknownOutcome : "a job completes twice";
        unknownOutcome = reason;
        requester.onCompleted(this);
    }

    /** Returns the encoded reply of a completed job, or null if it was abandoned. */
    public byte[] reply()
    {
        return reply;
    }

    /** Returns why the job was abandoned. */
    public String unknownOutcome()
    {
        return unknownOutcome;
    }
}
