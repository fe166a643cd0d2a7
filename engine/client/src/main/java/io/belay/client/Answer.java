package io.belay.client;

/**
 * The response to a session's current request. A session has at most one such request outstanding.
 */
final class Answer
{
    private long correlationId;
    private RefusalCode code;
    private String ownerName = "";
    private Change change;

    /** Starts a new request and returns its correlation id. Responses to earlier requests are ignored from then on. */
    long ask()
    {
        code = null;
        change = null;
        ownerName = "";

        return ++correlationId;
    }

    boolean isTo(final long id)
    {
        return id == correlationId && null == code;
    }

    void set(final RefusalCode answerCode, final String owner)
    {
        code = answerCode;
        ownerName = owner;
    }

    void set(final Change answered)
    {
        code = RefusalCode.NONE;
        change = answered;
    }

    Change change()
    {
        return change;
    }

    RefusalCode code()
    {
        return code;
    }

    String ownerName()
    {
        return ownerName;
    }
}
