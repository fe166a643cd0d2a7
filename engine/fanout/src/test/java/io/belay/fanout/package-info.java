/**
 * What readers of replicated logs get wrong elsewhere, and where it is tried here:
 * <ul>
 * <li>the writer is started again: {@code ReaderTest}, {@code RemoteReaderTest}</li>
 * <li>the writer has less than the reader, or the reader states what never was: {@link io.belay.fanout.FollowedMarketTest}</li>
 * <li>frames come while a conversation begins: {@link io.belay.fanout.ReadServerTest}</li>
 * <li>one reader is slow, stopped for a minute, or killed: {@link io.belay.fanout.ReadServerTest},
 * {@code ReaderRetentionTest}, {@code CrashRunTest}</li>
 * <li>the ring has gone round meanwhile, or an entry just fits into it: {@link io.belay.fanout.LocalLogTest}</li>
 * <li>a handler throws in the middle: {@link io.belay.fanout.CommittedFramesTest}</li>
 * <li>retention deletes what comes next: {@code ReaderRetentionTest}</li>
 * <li>the owner changes, and changes back: {@link io.belay.fanout.CommittedFramesTest}</li>
 * <li>the disk of a reader's own journal is full: {@link io.belay.fanout.JournaledFramesTest}</li>
 * </ul>
 */
package io.belay.fanout;
