/**
 * The client of Belay's replicated key-value store. Start with {@link io.belay.kv.BelayStore}.
 * <p>
 * A store is a state machine whose log is a market. The client appends each write to that market as a <i>command</i>, like any
 * other Belay client. A <i>replica</i> (a {@code belay kv serve} process on a node's machine; called a <i>copy</i> in some API
 * names) applies the committed commands, sends their results to the client, and serves reads.
 * <p>
 * The store is multi-versioned. Every command has a commit {@linkplain io.belay.kv.Timestamps timestamp}, which plays the role of
 * a revision in etcd. Old versions stay readable until <i>compaction</i> removes them.
 */
package io.belay.kv;
