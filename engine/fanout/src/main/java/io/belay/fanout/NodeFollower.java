package io.belay.fanout;

/** Reads the committed frames of one node without ever waiting. Not thread-safe. */
public interface NodeFollower extends AutoCloseable
{
    /**
     * Hands over the next frames that are committed. Never waits.
     *
     * @param handler of the frames.
     * @param limit   how many at most.
     * @return how many were handed over.
     * @throws ReaderException when the reader cannot continue; no frame is skipped silently.
     */
    int poll(FrameHandler handler, int limit);

    /**
     * @return how long the thread may sleep after a poll without frames.
     */
    long patienceNs();

    /**
     * @return whether all was handed over that the node knows to be committed; false while there is no node.
     */
    boolean isAtHead();

    /**
     * @return whether the node owns one of the markets, as far as it knows. Of a dead node that is said for up to 2 s more.
     */
    boolean isAtOwner();

    /**
     * @return name of the node that is read; empty while there is none.
     */
    String nodeName();

    @Override
    void close();
}
