/**
 * Common failure cases for readers of a replicated log, and the tests that cover them:
 * <ul>
 * <li>the writer restarts: {@code ReaderTest}, {@code RemoteReaderTest}</li>
 * <li>the writer is behind the reader, or the reader's position never existed: {@link io.belay.fanout.FollowedMarketTest}</li>
 * <li>frames arrive while a session opens: {@link io.belay.fanout.ReadServerTest}</li>
 * <li>one reader is slow, stopped for a minute, or killed: {@link io.belay.fanout.ReadServerTest},
 * {@code ReaderRetentionTest}, {@code CrashRunTest}</li>
 * <li>the ring buffer wraps past the reader, or an entry just fits into it: {@link io.belay.fanout.LocalLogTest}</li>
 * <li>a handler throws during a poll: {@link io.belay.fanout.CommittedFramesTest}</li>
 * <li>retention deletes unread entries: {@code ReaderRetentionTest}</li>
 * <li>the owner changes, and changes back: {@link io.belay.fanout.CommittedFramesTest}</li>
 * <li>the disk of a reader's own journal is full: {@link io.belay.fanout.JournaledFramesTest}</li>
 * </ul>
 */
package io.belay.fanout;
